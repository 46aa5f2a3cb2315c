/**
 * Injects two faults at once, again and again: one in a node, one in requests with an effect. The seed decides which. A
 * target that survives each fault alone may still fail when both happen together. The first pair hits the leader,
 * because most mistakes show when it changes, and a short run has few pairs.
 */

import type { Nemesis, PlannedFault, PlanWindow } from '../nemesis.ts';
import { defaultsOf } from '../options.ts';
import { startTimesMs } from '../schedule.ts';
import { draw } from '../targets.ts';

export interface Candidate {
  readonly nemesis: Nemesis;
  readonly options: PlannedFault['options'];
}

/** The second fault begins within this share of the shorter fault's duration, so the two overlap. */
const maxLagShare = 0.4;
/** So that a run of half a minute has two pairs. */
const spareFactor = 1.2;

/**
 * Each pair has one fault of a node and one of `ofRequests`. Two faults of the same list could hit the same node or the
 * same request, and then one could prevent the proof of the other. The pairs take turns with the lists of `ofNodes`.
 */
export function randomPair(ofNodes: readonly (readonly Candidate[])[], ofRequests: readonly Candidate[]): Nemesis {
  const name = 'random-pair';
  // More than the longest duration: a fault that takes longer than usual must not overlap with the next pair.
  const typicalDurationMs: Nemesis['typicalDurationMs'] = (target) =>
    spareFactor * Math.max(...ofNodes.flat().map((candidate) => durationMsOf(candidate, target)));
  return {
    name,
    description:
      'Injects two random faults that overlap, one in a node and one in requests with an effect, again and again.',
    provenBy: 'the proofs of each of the two faults',
    options: {},
    actsOnCalls: () => true,
    requires: () =>
      [...ofNodes.flat(), ...ofRequests].flatMap(
        ({ nemesis, options }) => nemesis.requires?.({ ...defaultsOf(nemesis), ...options }) ?? [],
      ),
    colour: '#6b7280',
    needs: { arrivals: 'mixed' },
    typicalDurationMs,
    plan: (window) => {
      const { target, random } = window;
      return startTimesMs(typicalDurationMs(target, {}), window).flatMap((atMs, index) => {
        // The fault of requests comes first, so that work is in progress when the node fails.
        const pair = [...draw(ofRequests, 1, random), ...draw(ofNodes[index % ofNodes.length] ?? [], 1, random)];
        const lagMs = random() * maxLagShare * Math.min(...pair.map((candidate) => durationMsOf(candidate, target)));
        return pair.map(
          ({ nemesis, options }, position): PlannedFault => ({
            id: `${name}-${index + 1}-${nemesis.name}`,
            nemesis: nemesis.name,
            atMs: Math.round(atMs + position * lagMs),
            options: { ...defaultsOf(nemesis), ...options },
          }),
        );
      });
    },
    inject: () =>
      Promise.reject(new Error('the nemesis `random-pair` plans faults of other nemeses and has none of its own')),
  };
}

function durationMsOf({ nemesis, options }: Candidate, target: PlanWindow['target']): number {
  return nemesis.typicalDurationMs(target, options);
}
