/** Searches for an order of the writes to registers that explains all reads. */

import { componentsOf } from '../cycles/index.ts';
import type { Groups } from './columns.ts';
import { graphOf } from './graph.ts';
import type { Level } from './levels.ts';
import { type OrderExists, OrderSearch, type SearchLimits } from './order-search.ts';
import { type CertainOrder, certainEdges, choicesOf, type Points } from './register-choices.ts';
import type { RegisterHistory } from './registers.ts';
import { beginsAndCommits } from './subgraph.ts';

export interface StrongLevel extends CertainOrder {
  readonly level: Level;
  readonly isSnapshot: boolean;
}

/** The strongest first: if one holds, the weaker ones need no search. */
export const strongLevels: readonly StrongLevel[] = [
  { level: 'strict-serializable', isSnapshot: false, byClient: true, byTime: true },
  { level: 'strong-session-serializable', isSnapshot: false, byClient: true, byTime: false },
  { level: 'serializable', isSnapshot: false, byClient: false, byTime: false },
  { level: 'strong-snapshot-isolation', isSnapshot: true, byClient: true, byTime: true },
  { level: 'strong-session-snapshot-isolation', isSnapshot: true, byClient: true, byTime: false },
  { level: 'snapshot-isolation', isSnapshot: true, byClient: false, byTime: false },
];

/** Edges for all pairs of writes; beyond, only writes that overlapped in time are compared. */
const mostExactEdges = 20_000;
const mostEdges = 8_000_000;
export interface Searched {
  readonly answer: OrderExists;
  /** A "no" is certain. */
  readonly isExact: boolean;
  /** A transaction close to the contradiction. */
  readonly near: number;
}

/** Is there an order of all writes that explains the included transactions? */
export function search(
  history: RegisterHistory,
  readers: Groups,
  included: Uint8Array,
  strong: StrongLevel,
  limits: SearchLimits,
): Searched {
  const { table } = history;
  const certain = certainEdges(history, included, strong);
  const edges = strong.isSnapshot ? beginsAndCommits({ edges: certain, transactions: table.count }) : certain;
  const points: Points = strong.isSnapshot
    ? { begin: (transaction) => transaction, commit: (transaction) => certain.nodes + transaction }
    : { begin: (transaction) => transaction, commit: (transaction) => transaction };
  const all = strong.byTime ? undefined : choicesOf(history, readers, included, points, false, mostExactEdges);
  const { choices, decided } = all ??
    choicesOf(history, readers, included, points, table.hasTimes, mostEdges) ?? { choices: undefined, decided: [] };
  if (choices === undefined) return { answer: 'unknown', isExact: false, near: 0 };
  for (let at = 0; at < decided.length; at += 2) edges.add(decided[at] as number, decided[at + 1] as number, 0);
  const orders = new OrderSearch(edges, strong.isSnapshot ? table.count : 0);
  const answer = orders.solve(choices, limits);
  const isExact = strong.byTime || all !== undefined || !table.hasTimes;
  if (answer !== 'no') return { answer, isExact, near: 0 };
  // The second number of a choice is the begin of a transaction.
  const near = orders.isPossible
    ? (choices[orders.impossible]?.first[1] ?? 0)
    : componentsOf(graphOf(edges)).of.findIndex((component) => component !== -1);
  return { answer, isExact, near };
}
