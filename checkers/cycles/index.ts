/** Finds the cycles in a graph: groups of nodes that can all reach each other. */

/** The edges that leave each node: those of node n are `to[start[n]]` to `to[start[n + 1] - 1]`. */
export interface Successors {
  readonly nodes: number;
  readonly start: Int32Array;
  readonly to: Int32Array;
}

/** Groups of nodes that can all reach each other. A node on no cycle is in none. */
export interface Components {
  readonly count: number;
  /** Node → its group, or -1. */
  readonly of: Int32Array;
}

export function componentsOf(graph: Successors): Components {
  const { nodes, start, to } = graph;
  const of = new Int32Array(nodes).fill(-1);
  const remaining = withoutBeginnings(graph);
  if (remaining === undefined) return { count: 0, of };
  // Tarjan's algorithm, with a stack of its own: a history can be deeper than the stack of calls.
  const order = new Int32Array(nodes);
  const low = new Int32Array(nodes);
  const next = new Int32Array(nodes);
  const path: number[] = [];
  const open: number[] = [];
  const isOpen = new Uint8Array(nodes);
  let counter = 0;
  let count = 0;
  for (let root = 0; root < nodes; root++) {
    if (remaining[root] === 0 || order[root] !== 0) continue;
    path.push(root);
    while (path.length > 0) {
      const node = path[path.length - 1] as number;
      if (order[node] === 0) {
        order[node] = low[node] = ++counter;
        next[node] = start[node] as number;
        open.push(node);
        isOpen[node] = 1;
      }
      let deeper = false;
      const end = start[node + 1] as number;
      let at = next[node] as number;
      for (; at < end; at++) {
        const target = to[at] as number;
        if (order[target] === 0) {
          deeper = true;
          path.push(target);
          break;
        }
        if (isOpen[target] === 1 && (low[target] as number) < (low[node] as number)) low[node] = low[target] as number;
      }
      next[node] = at;
      if (deeper) continue;
      path.pop();
      if (low[node] !== order[node]) continue;
      count += closeComponent(node, open, isOpen, of, count);
    }
  }
  return { count, of };
}

/** Returns 1 if the nodes above `root` on the stack are on a cycle, and 0 if it is a single node. */
function closeComponent(root: number, open: number[], isOpen: Uint8Array, of: Int32Array, component: number): number {
  const isSingle = open[open.length - 1] === root;
  let node: number;
  do {
    node = open.pop() as number;
    isOpen[node] = 0;
    if (!isSingle) of[node] = component;
  } while (node !== root);
  return isSingle ? 0 : 1;
}

/**
 * Marks the nodes that remain when those without a predecessor are taken away again and again. `undefined`: none, so
 * there is no cycle.
 */
function withoutBeginnings({ nodes, start, to }: Successors): Uint8Array | undefined {
  const before = new Int32Array(nodes);
  for (const target of to) before[target] = (before[target] as number) + 1;
  const queue = new Int32Array(nodes);
  let length = 0;
  for (let node = 0; node < nodes; node++) if (before[node] === 0) queue[length++] = node;
  for (let at = 0; at < length; at++) {
    const node = queue[at] as number;
    const end = start[node + 1] as number;
    for (let edge = start[node] as number; edge < end; edge++) {
      const target = to[edge] as number;
      const left = (before[target] as number) - 1;
      before[target] = left;
      if (left === 0) queue[length++] = target;
    }
  }
  if (length === nodes) return undefined;
  const remaining = new Uint8Array(nodes).fill(1);
  for (let at = 0; at < length; at++) remaining[queue[at] as number] = 0;
  return remaining;
}
