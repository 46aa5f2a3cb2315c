/**
 * Collects what was found while a history is judged: levels, phenomena and cycles. The explanations are made from it at
 * the end.
 */

import { type Components, componentsOf } from '../cycles/index.ts';
import { type AnomalyName, nameOfCycle } from './anomalies.ts';
import { type Cycle, CycleSearch } from './cycles.ts';
import { type Edges, IMPLIED } from './edges.ts';
import { type Graph, graphOf } from './graph.ts';
import { type Level, LevelFindings } from './levels.ts';
import type { Choice } from './order-search.ts';
import { forbiddenBy, Phenomena } from './phenomena.ts';
import type { Tangle } from './subgraph.ts';
import type { WeakHistory } from './weak-history.ts';

/** A cycle between transactions of the history. */
export interface FoundCycle {
  readonly name: AnomalyName;
  readonly breaks: Level;
  transactions: number;
  /** The transactions, and why each comes before the next. -1 is no transaction, or the initial state. */
  cycle: Cycle;
  /** The writes may have had another order, which explains the reads just as little. */
  readonly isChosen?: boolean;
  /** The reads from which the order of writes follows. */
  readonly implied?: readonly Implied[];
}

/** A read that shows that `from` wrote a key before `to`, as transactions of the history. */
export interface Implied {
  readonly from: number;
  readonly to: number;
  readonly reader: number;
  readonly key: number;
}

/** Transactions that can't all have had a snapshot, without a single cycle that shows it. */
export interface FoundConflict {
  readonly breaks: Level;
  readonly transactions: readonly number[];
}

/** Groups of transactions whose shortest cycle is looked for. The others get the name of the first. */
const mostSearched = 200;

export class Collected {
  readonly levels = new LevelFindings();
  readonly phenomena = new Phenomena();
  readonly cycles = new Map<AnomalyName, FoundCycle>();
  readonly conflicts: FoundConflict[] = [];
  readonly #reasons = new Map<Level, string>();
  /** Did both transactions read the same state of a key, and then write it? */
  isLostUpdate: (one: number, other: number) => boolean = () => false;
  /** Transactions that were counted for a worse anomaly. */
  readonly #counted = new Set<number>();

  addPhenomena(): void {
    for (const name of this.phenomena.found.keys()) for (const level of forbiddenBy[name]) this.levels.breaks(level);
  }

  leaveOpen(level: Level, reason: string): void {
    this.#reasons.set(level, reason);
  }

  reasonFor(level: Level): string | undefined {
    return this.#reasons.get(level);
  }

  /**
   * Names the cycles of a graph. Groups in which every transaction was counted before have nothing new to say.
   * `isChosen`: the order of writes is one of several.
   */
  addCycles(
    level: Level,
    { transactions, original, edges }: Tangle,
    graph: Graph,
    components: Components,
    isChosen = false,
  ): void {
    const members: number[][] = Array.from({ length: components.count }, () => []);
    // A second node of a transaction, for its commit, comes after all others.
    const transactionOf = (node: number): number =>
      node < transactions ? node : node >= edges.nodes ? node - edges.nodes : -1;
    for (let node = 0; node < graph.nodes; node++) {
      const component = components.of[node] as number;
      const transaction = transactionOf(node);
      if (component >= 0 && transaction >= 0 && !this.#counted.has(transaction)) members[component]?.push(node);
    }
    const search = new CycleSearch(graph, components, (node) => transactionOf(node) >= 0);
    let last: FoundCycle | undefined;
    for (const [at, nodes] of members.entries()) {
      if (nodes.length === 0) continue;
      const own = new Set(nodes.map(transactionOf));
      const cycle = at < mostSearched && !search.isExhausted ? search.shortest(nodes) : undefined;
      if (cycle !== undefined) {
        const asTransactions = {
          ...cycle,
          nodes: cycle.nodes.map((node) => (transactionOf(node) < 0 ? -1 : (original[transactionOf(node)] as number))),
        };
        const name = this.#nameOf(asTransactions);
        last = this.cycles.get(name) ?? { name, breaks: level, transactions: 0, cycle: asTransactions, isChosen };
        if (cycle.length < last.cycle.length) last.cycle = asTransactions;
        this.cycles.set(name, last);
      }
      if (last !== undefined) last.transactions += own.size;
      for (const transaction of own) this.#counted.add(transaction);
    }
  }

  #nameOf({ nodes, kinds, length }: Cycle): AnomalyName {
    const name = nameOfCycle(kinds);
    const [one = -1, other = -1] = new Set(nodes.filter((node) => node >= 0));
    return name === 'G-single' && length === 2 && this.isLostUpdate(one, other) ? 'lost-update' : name;
  }

  /**
   * Names a cycle in what follows from the order of clients and from reads. `implied` uses the numbers of `history`.
   */
  addWeakCycle(level: Level, { count, original }: WeakHistory, edges: Edges, implied: readonly Implied[]): void {
    const graph = graphOf(edges);
    const components = componentsOf(graph);
    const nodes: number[] = [];
    for (let node = 0; node < count; node++) if (components.of[node] !== -1) nodes.push(node);
    const cycle = new CycleSearch(graph, components, (node) => node < count).shortest(nodes);
    if (cycle === undefined) return;
    const originalOf = (node: number): number => (node < count ? (original[node] as number) : -1);
    const steps = cycle.nodes.map((node, at) => [node, cycle.nodes[(at + 1) % cycle.nodes.length]] as const);
    const name = cycle.kinds.includes(IMPLIED) ? 'stale-read' : nameOfCycle(cycle.kinds);
    const known = this.cycles.get(name);
    if (known !== undefined) return;
    this.cycles.set(name, {
      name,
      breaks: level,
      transactions: nodes.length,
      cycle: { ...cycle, nodes: cycle.nodes.map(originalOf) },
      implied: steps.flatMap(([from, to]) => {
        const found = implied.find((one) => one.from === from && one.to === to);
        return found === undefined
          ? []
          : [
              {
                from: originalOf(found.from),
                to: originalOf(found.to),
                reader: originalOf(found.reader),
                key: found.key,
              },
            ];
      }),
    });
  }

  addConflict(
    level: Level,
    { original, transactions, edges }: Tangle,
    components: Components,
    choices: readonly Choice[],
  ): void {
    const involved = new Set(choices.flatMap(({ second: [commit = 0, begin = 0] }) => [commit - edges.nodes, begin]));
    const component = components.of[[...involved][0] ?? 0];
    const all: number[] = [];
    for (let node = 0; node < transactions; node++)
      if (components.of[node] === component) all.push(original[node] as number);
    this.conflicts.push({ breaks: level, transactions: all });
  }
}
