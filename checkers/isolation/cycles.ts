/**
 * Finds a shortest cycle. Only transactions count as steps: barriers, hubs and the inside of a transaction cost
 * nothing.
 */

import type { Components } from '../cycles/index.ts';
import { IntList } from './columns.ts';
import { INNER } from './edges.ts';
import type { Graph } from './graph.ts';

/** One after the other; the last step leads back to the first node. */
export interface Cycle {
  readonly nodes: readonly number[];
  /** `kinds[i]`: why node i comes before the next one. */
  readonly kinds: readonly number[];
  /** How many transactions it has. */
  readonly length: number;
}

/** Edges to look at before the shortest cycle so far is taken. */
const mostSteps = 20_000_000;

export class CycleSearch {
  readonly #graph: Graph;
  readonly #components: Components;
  readonly #isStep: (node: number) => boolean;
  readonly #distance: Int32Array;
  readonly #before: Int32Array;
  readonly #kind: Uint8Array;
  #steps = 0;

  /** `isStep`: does the node stand for a transaction? */
  constructor(graph: Graph, components: Components, isStep: (node: number) => boolean) {
    this.#graph = graph;
    this.#components = components;
    this.#isStep = isStep;
    this.#distance = new Int32Array(graph.nodes).fill(-1);
    this.#before = new Int32Array(graph.nodes);
    this.#kind = new Uint8Array(graph.nodes);
  }

  get isExhausted(): boolean {
    return this.#steps > mostSteps;
  }

  /** A shortest cycle through one of these nodes, which are in one component. */
  shortest(through: readonly number[]): Cycle | undefined {
    let best: Cycle | undefined;
    for (const node of through) {
      best = this.#from(node, best?.length ?? Number.POSITIVE_INFINITY) ?? best;
      if (best !== undefined && (best.length <= 2 || this.isExhausted)) break;
    }
    return best;
  }

  /** A cycle through `origin` with less than `limit` transactions. */
  #from(origin: number, limit: number): Cycle | undefined {
    const { start, to, kind } = this.#graph;
    const component = this.#components.of[origin];
    const reached = new IntList();
    let frontier = new IntList();
    let next = new IntList();
    frontier.push(origin);
    this.#distance[origin] = 0;
    reached.push(origin);
    let found: Cycle | undefined;
    search: for (let distance = 0; distance < limit && frontier.length > 0; distance++) {
      while (frontier.length > 0) {
        const node = frontier.pop();
        if (this.#distance[node] !== distance) continue;
        const end = start[node + 1] as number;
        this.#steps += end - (start[node] as number);
        for (let edge = start[node] as number; edge < end; edge++) {
          const target = to[edge] as number;
          if (this.#components.of[target] !== component) continue;
          const cost = kind[edge] !== INNER && this.#isStep(target) ? 1 : 0;
          if (target === origin && distance + cost > 0) {
            if (distance + cost < limit) found = this.#cycle(origin, node, kind[edge] as number, distance + cost);
            if (found !== undefined) break search;
            continue;
          }
          const known = this.#distance[target] as number;
          if (known >= 0 && known <= distance + cost) continue;
          if (known < 0) reached.push(target);
          this.#distance[target] = distance + cost;
          this.#before[target] = node;
          this.#kind[target] = kind[edge] as number;
          (cost === 0 ? frontier : next).push(target);
        }
      }
      [frontier, next] = [next, frontier];
    }
    for (const node of reached.view) this.#distance[node] = -1;
    return found;
  }

  #cycle(origin: number, last: number, lastKind: number, length: number): Cycle {
    const nodes = [last];
    const kinds = [lastKind];
    for (let node = last; node !== origin; node = this.#before[node] as number) {
      nodes.push(this.#before[node] as number);
      kinds.push(this.#kind[node] as number);
    }
    return { nodes: nodes.reverse(), kinds: kinds.reverse(), length };
  }
}
