/** Cuts the cycles out of a large graph. All further questions concern only the transactions in them. */

import type { Components } from '../cycles/index.ts';
import { Edges, FROM_HUB, INNER, READ_WRITE } from './edges.ts';

/** Nodes below `transactions` are transactions; `original` says which. The others are hubs and barriers. */
export interface Tangle {
  readonly edges: Edges;
  readonly transactions: number;
  readonly original: Int32Array;
  /** Transaction → its node here, or -1. */
  readonly nodeOf: Int32Array;
}

/** `transactions`: how many nodes of the graph are transactions. */
export function tangleOf(edges: Edges, components: Components, transactions: number): Tangle {
  const nodeOf = new Int32Array(edges.nodes).fill(-1);
  let nodes = 0;
  let inTangle = 0;
  for (let node = 0; node < edges.nodes; node++) {
    if (components.of[node] !== -1) nodeOf[node] = nodes++;
    if (node === transactions - 1) inTangle = nodes;
  }
  const original = new Int32Array(nodes);
  for (let node = 0; node < edges.nodes; node++)
    if ((nodeOf[node] as number) >= 0) original[nodeOf[node] as number] = node;
  const within = new Edges(nodes);
  for (let edge = 0; edge < edges.count; edge++) {
    const from = edges.from[edge] as number;
    const to = edges.to[edge] as number;
    const component = components.of[from] as number;
    if (component >= 0 && component === components.of[to])
      within.add(nodeOf[from] as number, nodeOf[to] as number, edges.kind[edge] as number);
  }
  return { edges: within, transactions: inTangle, original, nodeOf };
}

/**
 * The same graph with two nodes for each transaction: its begin, which keeps the number, and its commit. A dependency
 * leads from a commit to a begin. An anti-dependency only says that the first began before the second committed. So a
 * cycle here is one that snapshot isolation forbids: one without two anti-dependencies in a row.
 */
export function beginsAndCommits({ edges, transactions }: Pick<Tangle, 'edges' | 'transactions'>): Edges {
  const { count, from, to, kind, nodes } = edges;
  const points = new Edges(nodes + transactions, count + transactions);
  const commit = (node: number): number => (node < transactions ? nodes + node : node);
  for (let transaction = 0; transaction < transactions; transaction++)
    points.add(transaction, commit(transaction), INNER);
  for (let edge = 0; edge < count; edge++) {
    const one = from[edge] as number;
    const other = to[edge] as number;
    const why = kind[edge] as number;
    if (why === READ_WRITE || why === FROM_HUB) points.add(one, commit(other), why);
    else points.add(commit(one), other, why);
  }
  return points;
}
