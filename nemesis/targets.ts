/** Chooses the nodes that a fault hits, by its options `targets` and `role`. */

import type { NemesisContext, PlannedFault } from './nemesis.ts';
import { nodesNamed } from './select-links.ts';
import { waitFor } from './wait.ts';

/** Values of `targets`, besides the names of roles and nodes. */
export const nodeChoices = ['any', 'one', 'first', 'minority', 'majority', 'all', 'leaders'] as const;

/** Those that choose among the replicas, unless `role` is given. */
const shares: readonly string[] = nodeChoices.filter((choice) => choice !== 'any' && choice !== 'leaders');

export const targetOptions = {
  targets: {
    default: 'any',
    description: 'any (one node), one, first, minority, majority or all of `role`, leaders, a role, or a node',
  },
  role: {
    default: '',
    description: 'role from which the targets are chosen; if empty, all roles for any, and otherwise the replicas',
  },
} as const;

/** A fault chooses its nodes first, so it has done nothing yet, and has nothing to heal. */
export class NoLeader extends Error {}

/** An election may leave the target without a leader for a while. After this time `targets=leaders` fails. */
const leaderWaitInLeases = 3;

/**
 * Throws if `targets` is no share, role or node, and if it is `leaders` and there is no leader. The choice depends only
 * on the seed, except for `leaders`, which depends on the run.
 */
export async function chooseNodes(
  fault: PlannedFault,
  { targets, role }: { readonly targets: string; readonly role: string },
  context: Pick<NemesisContext, 'target' | 'random' | 'now' | 'sleep'>,
  signal: AbortSignal,
  isSpared: (node: string) => boolean | undefined = () => false,
): Promise<readonly string[]> {
  const { target } = context;
  const pool = role === '' ? target.replicas : nodesNamed(`${fault.nemesis}: role`, role, target);
  const spared = role === '' && shares.includes(targets) ? pool.find(isSpared) : undefined;
  if (spared !== undefined)
    throw new Error(
      `${fault.nemesis}: targets=${targets} could hit ${spared}, which is spared; name its role with role=…`,
    );
  const majority = Math.floor(pool.length / 2) + 1;
  switch (targets) {
    case 'any': {
      const among = role === '' ? target.nodes.filter((node) => !isSpared(node)) : pool;
      if (among.length === 0) throw new Error(`${fault.nemesis}: all nodes are spared; name one with targets=…`);
      return draw(among, 1, context.random);
    }
    case 'one':
      return draw(pool, 1, context.random);
    case 'first':
      return pool.slice(0, 1);
    case 'minority':
      return draw(pool, Math.max(1, pool.length - majority), context.random);
    case 'majority':
      return draw(pool, majority, context.random);
    case 'all':
      return pool;
    case 'leaders': {
      const leader = await waitFor(context, () => target.leader(signal), target.leaseMs * leaderWaitInLeases, signal);
      if (leader === undefined) throw new NoLeader(`${fault.nemesis}: targets=leaders, but there was no leader`);
      return [leader.node];
    }
    default:
      return nodesNamed(`${fault.nemesis}: targets`, targets, target);
  }
}

/** Draws `count` of the items at random, in random order, each with the same probability. */
export function draw<Item>(items: readonly Item[], count: number, random: () => number): readonly Item[] {
  const remaining = [...items];
  const drawn: Item[] = [];
  while (drawn.length < count && remaining.length > 0)
    drawn.push(...remaining.splice(Math.floor(random() * remaining.length), 1));
  return drawn;
}
