/** Computes which links a partition cuts. Pure functions of the nodes and the random numbers they are given. */
import { draw } from './targets.ts';

/** Tells what is lost on a link: the requests or the responses. `undefined`: the link is not cut. */
export type Cut = (edge: { readonly from: string; readonly to: string }) => 'request' | 'response' | undefined;

export interface Partition {
  readonly description: string;
  readonly cut: Cut;
}

export interface Cluster {
  readonly nodes: readonly string[];
  readonly replicas: readonly string[];
}

/**
 * Cuts the links between two sets of nodes. With `oneWay` only what the first set sends is lost: its requests and its
 * responses.
 */
export function between(first: ReadonlySet<string>, second: ReadonlySet<string>, oneWay: boolean): Cut {
  return ({ from, to }) => {
    if (first.has(from) && second.has(to)) return 'request';
    if (second.has(from) && first.has(to)) return oneWay ? 'response' : 'request';
    return undefined;
  };
}

/** Cuts some nodes off from all others. Clients still reach every node. */
export function isolate(isolated: readonly string[], { nodes }: Cluster, oneWay: boolean): Partition {
  const inside = new Set(isolated);
  const outside = new Set(nodes.filter((node) => !inside.has(node)));
  return { description: `${isolated.join(', ')} cut off from the rest`, cut: between(inside, outside, oneWay) };
}

/**
 * Cuts the nodes into two halves. One half has a majority of the replicas; the nodes of other roles are spread over
 * both.
 */
export function halves(cluster: Cluster, oneWay: boolean, random: () => number): Partition {
  const [first, second] = split(cluster, random);
  return {
    description: `${first.join(', ')} cut off from ${second.join(', ')}`,
    cut: between(new Set(first), new Set(second), oneWay),
  };
}

/** Cuts the nodes into two halves, except for one replica, the bridge, which is still connected to both. */
export function bridge({ nodes, replicas }: Cluster, oneWay: boolean, random: () => number): Partition {
  const [middle] = draw(replicas, 1, random);
  const rest = { nodes: nodes.filter((node) => node !== middle), replicas: replicas.filter((node) => node !== middle) };
  const [first, second] = split(rest, random);
  return {
    description: `${first.join(', ')} cut off from ${second.join(', ')}; ${middle ?? 'no node'} is connected to both`,
    cut: between(new Set(first), new Set(second), oneWay),
  };
}

/** Every caller still reaches a majority of the replicas, but neighbouring callers reach different majorities. */
export function ring({ nodes, replicas }: Cluster, oneWay: boolean, random: () => number): Partition {
  const order = draw(replicas, replicas.length, random);
  const minoritySize = order.length - (Math.floor(order.length / 2) + 1);
  const isReplica = new Set(replicas);
  const callers = draw(
    nodes.filter((node) => !isReplica.has(node)),
    nodes.length,
    random,
  );
  const unreached = new Map(
    callers.map((caller, position) => [
      caller,
      new Set(Array.from({ length: minoritySize }, (_, step) => order[(position + step) % order.length] ?? '')),
    ]),
  );
  return {
    description: 'each node cut off from a different minority of the replicas',
    cut: ({ from, to }) => {
      if (unreached.get(from)?.has(to) === true) return 'request';
      // Replicas may send requests back to their callers: those links are cut as well.
      if (unreached.get(to)?.has(from) === true) return oneWay ? 'response' : 'request';
      return undefined;
    },
  };
}

function split({ nodes, replicas }: Cluster, random: () => number): readonly [readonly string[], readonly string[]] {
  const isReplica = new Set(replicas);
  const shuffledReplicas = draw(replicas, replicas.length, random);
  const others = draw(
    nodes.filter((node) => !isReplica.has(node)),
    nodes.length,
    random,
  );
  const minoritySize = Math.ceil(replicas.length / 2) - 1;
  const first = [
    ...shuffledReplicas.slice(0, Math.max(1, minoritySize)),
    ...others.slice(0, Math.floor(others.length / 2)),
  ];
  return [first, nodes.filter((node) => !first.includes(node))];
}
