/** The edges between transactions, sorted by the node that they leave. */
import type { Successors } from '../cycles/index.ts';
import type { Edges } from './edges.ts';

export interface Graph extends Successors {
  readonly kind: Uint8Array;
}

/** `kinds`: the edges that count, as bits. */
export function graphOf({ count, from, to, kind, nodes }: Edges, kinds = 0xff): Graph {
  const start = new Int32Array(nodes + 1);
  for (let edge = 0; edge < count; edge++) {
    if (((kind[edge] as number) & kinds) === 0) continue;
    const next = (from[edge] as number) + 1;
    start[next] = (start[next] as number) + 1;
  }
  for (let node = 0; node < nodes; node++) start[node + 1] = (start[node + 1] as number) + (start[node] as number);
  const total = start[nodes] as number;
  const targets = new Int32Array(total);
  const kindsOfTargets = new Uint8Array(total);
  const fill = start.slice(0, nodes);
  for (let edge = 0; edge < count; edge++) {
    if (((kind[edge] as number) & kinds) === 0) continue;
    const node = from[edge] as number;
    const at = fill[node] as number;
    fill[node] = at + 1;
    targets[at] = to[edge] as number;
    kindsOfTargets[at] = kind[edge] as number;
  }
  return { nodes, start, to: targets, kind: kindsOfTargets };
}
