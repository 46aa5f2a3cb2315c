/** Decides the levels for transactions on lists. */
import { type TransactionTable, WRITE } from '../../core/history/transactions/table.ts';
import { type Components, componentsOf } from '../cycles/index.ts';
import { Collected } from './collected.ts';
import { CLIENT, Edges, FROM_HUB, IMPLIED, READ_WRITE, TIME, WRITE_READ, WRITE_WRITE } from './edges.ts';
import { graphOf } from './graph.ts';
import type { Level } from './levels.ts';
import { addListEdges, readLength } from './list-edges.ts';
import { type ListHistory, readLists } from './lists.ts';
import { addClientOrder, addRealTime, previousOfClient } from './order-edges.ts';
import { type Choice, OrderSearch, type SearchLimits } from './order-search.ts';
import { beginsAndCommits, type Tangle, tangleOf } from './subgraph.ts';
import { judgeWeakLevels } from './weak-levels.ts';
import { weakListHistory } from './weak-lists.ts';

const data = WRITE_WRITE | WRITE_READ | READ_WRITE | IMPLIED | FROM_HUB;

/** Each pair of levels, and the edges that count for it. */
const flavours: readonly {
  readonly snapshot: Level;
  readonly serial: Level;
  readonly kinds: number;
  readonly needsTime?: true;
}[] = [
  { snapshot: 'snapshot-isolation', serial: 'serializable', kinds: data },
  { snapshot: 'strong-session-snapshot-isolation', serial: 'strong-session-serializable', kinds: data | CLIENT },
  {
    snapshot: 'strong-snapshot-isolation',
    serial: 'strict-serializable',
    kinds: data | CLIENT | TIME,
    needsTime: true,
  },
];

/** More pairs of appends than this, in any order, are not searched. */
const mostChoices = 20_000;

export interface JudgedLists {
  readonly collected: Collected;
  readonly history: ListHistory;
}

export function judgeLists(table: TransactionTable, limits: SearchLimits): JudgedLists {
  const collected = new Collected();
  const history = readLists(table, collected.phenomena);
  const edges = new Edges(table.count, Math.max(1024, table.operations * 2));
  const { open } = addListEdges(edges, history, collected.phenomena);
  const previous = previousOfClient(table, history.committed);
  addClientOrder(edges, previous);
  if (table.hasTimes) addRealTime(edges, table, history.committed);
  collected.addPhenomena();
  collected.isLostUpdate = (one, other) => isLostUpdate(history, one, other);
  const components = componentsOf(graphOf(edges));
  const strongest: Level = table.hasTimes ? 'strict-serializable' : 'strong-session-serializable';
  if (components.count === 0) {
    collected.levels.holds(strongest);
    return { collected, history };
  }
  const tangle = tangleOf(edges, components, table.count);
  judgeCommitted(tangle, collected);
  for (const flavour of flavours)
    if (table.hasTimes || flavour.needsTime === undefined) judgeFlavour(tangle, flavour, open, collected, limits);
  if (
    collected.levels.isOpen('causal') ||
    collected.levels.isOpen('read-atomic') ||
    collected.levels.isOpen('awdit-read-committed')
  )
    judgeWeakLevels(weakListHistory(history, tangle, previous), collected);
  return { collected, history };
}

/** Did both read the same list and then append to it? */
function isLostUpdate({ table }: ListHistory, one: number, other: number): boolean {
  const updatesOf = (transaction: number): Map<number, number> => {
    const first = table.firstOperation[transaction] as number;
    const end = first + (table.operationCount[transaction] as number);
    const read = new Map<number, number>();
    const updated = new Map<number, number>();
    for (let operation = first; operation < end; operation++) {
      const key = table.key[operation] as number;
      const length = read.get(key);
      if (table.kind[operation] !== WRITE) read.set(key, readLength(table, operation));
      else if (length !== undefined) updated.set(key, length);
    }
    return updated;
  };
  const updates = updatesOf(other);
  return [...updatesOf(one)].some(([key, length]) => length >= 0 && updates.get(key) === length);
}

/** Read uncommitted and read committed: cycles without anti-dependencies. */
function judgeCommitted(tangle: Tangle, collected: Collected): void {
  for (const [level, kinds] of [
    ['read-uncommitted', WRITE_WRITE],
    ['read-committed', WRITE_WRITE | WRITE_READ],
  ] as const) {
    const graph = graphOf(tangle.edges, kinds);
    const components = componentsOf(graph);
    if (components.count === 0) collected.levels.holds(level);
    else {
      collected.levels.breaks(level);
      collected.addCycles(level, tangle, graph, components);
    }
  }
}

function judgeFlavour(
  tangle: Tangle,
  { snapshot, serial, kinds }: (typeof flavours)[number],
  open: readonly Int32Array[],
  collected: Collected,
  limits: SearchLimits,
): void {
  const points = beginsAndCommits(tangle);
  const pointGraph = graphOf(points, kinds | 0x80);
  const overlaps = componentsOf(pointGraph);
  if (overlaps.count > 0) {
    collected.levels.breaks(snapshot);
    collected.addCycles(snapshot, tangle, pointGraph, overlaps);
  }
  const graph = graphOf(tangle.edges, kinds);
  const components = componentsOf(graph);
  if (components.count === 0) {
    collected.levels.holds(serial);
    return;
  }
  collected.levels.breaks(serial);
  collected.addCycles(serial, tangle, graph, components);
  if (overlaps.count === 0 && collected.levels.isOpen(snapshot))
    searchSnapshots(tangle, kinds, snapshot, components, open, collected, limits);
}

/**
 * No known edge forbids snapshots. But transactions that wrote the same key must not overlap, and where no read shows
 * their order, it is open. Only those on a common cycle matter: all others can run one after the other.
 */
function searchSnapshots(
  tangle: Tangle,
  kinds: number,
  level: Level,
  components: Components,
  open: readonly Int32Array[],
  collected: Collected,
  limits: SearchLimits,
): void {
  const { nodes } = tangle.edges;
  const choices: Choice[] = [];
  for (const appenders of open) {
    const members = [...appenders]
      .map((transaction) => tangle.nodeOf[transaction] as number)
      .filter((node) => node >= 0 && components.of[node] !== -1);
    for (const [at, one] of members.entries())
      for (const other of members.slice(at + 1))
        if (components.of[one] === components.of[other])
          choices.push({ first: [nodes + one, other], second: [nodes + other, one] });
    if (choices.length > mostChoices) {
      collected.leaveOpen(level, 'too many appends have no known order, because no read shows them');
      return;
    }
  }
  const certain = beginsAndCommits({ ...tangle, edges: only(tangle.edges, kinds) });
  const answer = choices.length === 0 ? 'yes' : new OrderSearch(certain, tangle.transactions).solve(choices, limits);
  if (answer === 'yes') collected.levels.holds(level);
  else if (answer === 'unknown')
    collected.leaveOpen(level, 'the search for an order of the appends that no read shows took too long');
  else {
    collected.levels.breaks(level);
    collected.addConflict(level, tangle, components, choices);
  }
}

function only(edges: Edges, kinds: number): Edges {
  const kept = new Edges(edges.nodes);
  for (let edge = 0; edge < edges.count; edge++) {
    const kind = edges.kind[edge] as number;
    if ((kind & kinds) !== 0) kept.add(edges.from[edge] as number, edges.to[edge] as number, kind);
  }
  return kept;
}
