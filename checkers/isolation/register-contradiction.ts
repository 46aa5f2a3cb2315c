/**
 * Explains why no order of the writes to registers fits what transactions read: by a few transactions that already
 * contradict each other.
 */

import { componentsOf } from '../cycles/index.ts';
import type { Collected } from './collected.ts';
import { type Edges, READ_WRITE, WRITE_WRITE } from './edges.ts';
import { graphOf } from './graph.ts';
import { implies } from './levels.ts';
import { OrderSearch, type SearchLimits } from './order-search.ts';
import { Phenomena } from './phenomena.ts';
import { certainEdges, readersOf } from './register-choices.ts';
import { type StrongLevel, search, strongLevels } from './register-search.ts';
import { type RegisterHistory, readRegisters } from './registers.ts';
import { beginsAndCommits, tangleOf } from './subgraph.ts';

/** Transactions before and after one that are looked at together. */
const span = 50;
const fewSteps = 500_000;
/** Transactions before and after a contradiction that are looked at to explain it. */
const mostReach = 10_000;
/** Time to find the few transactions that contradict each other. */
const explainMs = 1_000;
/** A cycle among more transactions than this may depend on the order that was chosen for their writes. */
const mostExplained = 12;

/** `near`: a transaction that is part of the contradiction or close to it. */
export function explainContradiction(
  whole: RegisterHistory,
  strong: StrongLevel,
  near: number,
  collected: Collected,
  limits: SearchLimits,
): void {
  const excerpt = contradictionNear(whole, strong, near, limits);
  if (excerpt === undefined) return;
  const { history, original } = excerpt;
  const core = coreOf(history, strong, limits);
  const members = [...core.keys()].filter((transaction) => core[transaction] === 1);
  const weakest = weakestBroken(history, core, strong, collected, limits);
  if (members.length <= mostExplained && addCoreCycle(excerpt, core, weakest, collected)) return;
  collected.conflicts.push({
    breaks: weakest.level,
    transactions: members.map((transaction) => original[transaction] as number),
  });
}

/** So few transactions can be judged exactly, also for weaker levels that were too much work for the whole history. */
function weakestBroken(
  history: RegisterHistory,
  core: Uint8Array,
  strong: StrongLevel,
  collected: Collected,
  limits: SearchLimits,
): StrongLevel {
  const readers = readersOf(history);
  let weakest = strong;
  for (const other of strongLevels) {
    if (other.level === strong.level || !implies(strong.level, other.level)) continue;
    const { answer, isExact } = search(history, readers, core, other, limits);
    if (answer !== 'no' || !isExact) continue;
    collected.levels.breaks(other.level);
    if (implies(weakest.level, other.level)) weakest = other;
  }
  return weakest;
}

interface Excerpt {
  readonly history: RegisterHistory;
  /** Transaction of the excerpt → transaction of the whole history. */
  readonly original: readonly number[];
}

/**
 * Looks for a contradiction among transactions that are close to each other, where a search through the whole history
 * would take too long. Returns one of them, or -1.
 */
export function findContradiction(whole: RegisterHistory, strong: StrongLevel, limits: SearchLimits): number {
  const { table } = whole;
  for (let near = 0; near < table.count + span && performance.now() < limits.until; near += span) {
    const { history } = excerptOf(whole, near - span, near + span);
    const { answer, isExact } = search(history, readersOf(history), history.committed, strong, {
      ...limits,
      steps: fewSteps,
    });
    if (answer === 'no' && isExact) return Math.min(near, table.count - 1);
  }
  return -1;
}

function excerptOf({ table, committed }: RegisterHistory, from: number, to: number): Excerpt {
  const original: number[] = [];
  for (let transaction = Math.max(0, from); transaction < Math.min(table.count, to); transaction++)
    if (committed[transaction] === 1) original.push(transaction);
  return { history: readRegisters(table.excerpt(original), new Phenomena()), original };
}

/** A part of the history that can't be explained either: the smallest of several spans around a transaction. */
function contradictionNear(
  whole: RegisterHistory,
  strong: StrongLevel,
  near: number,
  limits: SearchLimits,
): Excerpt | undefined {
  for (let reach = span; ; reach *= 10) {
    const excerpt = excerptOf(whole, near - reach, near + reach);
    const { history } = excerpt;
    if (search(history, readersOf(history), history.committed, strong, limits).answer === 'no') return excerpt;
    if (reach > whole.table.count || reach > mostReach || performance.now() > limits.until) return undefined;
  }
}

/**
 * A few transactions that already contradict each other: without any one of them, the others can be explained. Leaves
 * out half of them at a time, then smaller and smaller parts.
 */
function coreOf(history: RegisterHistory, strong: StrongLevel, limits: SearchLimits): Uint8Array {
  const core = Uint8Array.from(history.committed);
  const readers = readersOf(history);
  const until = Math.min(limits.until, performance.now() + explainMs);
  let members = [...core.keys()].filter((transaction) => core[transaction] === 1);
  for (let size = Math.ceil(members.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < members.length; from += size) {
      if (performance.now() > until) return core;
      const part = members.slice(from, from + size);
      for (const transaction of part) core[transaction] = 0;
      if (search(history, readers, core, strong, { ...limits, until }).answer !== 'no')
        for (const transaction of part) core[transaction] = 1;
    }
    members = members.filter((transaction) => core[transaction] === 1);
  }
  return core;
}

/**
 * Explains the contradiction for one order of the writes that agrees with the reads. The other orders have been
 * excluded as well.
 */
function addCoreCycle(
  { history, original }: Excerpt,
  core: Uint8Array,
  strong: StrongLevel,
  collected: Collected,
): boolean {
  const { table } = history;
  const edges = certainEdges(history, core, strong);
  addOrderOfWrites(edges, history, core, new OrderSearch(edges).order);
  const components = componentsOf(graphOf(edges));
  if (components.count === 0) return false;
  const found = tangleOf(edges, components, table.count);
  const tangle = { ...found, original: found.original.map((transaction) => original[transaction] ?? -1) };
  const graph = graphOf(strong.isSnapshot ? beginsAndCommits(tangle) : tangle.edges);
  const cycles = componentsOf(graph);
  collected.addCycles(strong.level, tangle, graph, cycles, true);
  return cycles.count > 0;
}

function addOrderOfWrites(
  edges: Edges,
  { table, writes, source, transactionOf }: RegisterHistory,
  included: Uint8Array,
  order: Int32Array,
): void {
  const isIncluded = (operation: number): boolean => included[transactionOf[operation] as number] === 1;
  for (let key = 0; key < table.keys.count; key++) {
    const own = [...writes.items.subarray(writes.start[key] as number, writes.start[key + 1] as number)].filter(
      isIncluded,
    );
    const placeOf = (write: number): number => order[transactionOf[write] as number] as number;
    own.sort((a, b) => placeOf(a) - placeOf(b));
    for (const [at, write] of own.entries()) {
      const next = own[at + 1];
      if (next === undefined) continue;
      edges.add(transactionOf[write] as number, transactionOf[next] as number, WRITE_WRITE);
      for (let read = 0; read < source.length; read++)
        if (source[read] === write && isIncluded(read) && transactionOf[read] !== transactionOf[next])
          edges.add(transactionOf[read] as number, transactionOf[next] as number, READ_WRITE);
    }
  }
}
