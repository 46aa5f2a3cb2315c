/**
 * Injects two faults at once, again and again: a failure at a request, and a fault of a node. A target that survives
 * each alone may still fail when both happen together. Its requests are known only once it runs, so the plan has a
 * number for each pair, with which the run picks one.
 */

import * as facts from '../../core/evidence/facts.ts';
import type { Nemesis, PlannedFault, PlanWindow } from '../nemesis.ts';
import { defaultsOf, millisecondsOf, readOptions } from '../options.ts';
import { startTimesMs } from '../schedule.ts';
import { draw } from '../targets.ts';
import { kill } from './kill.ts';
import { pause } from './pause.ts';

export interface Candidate {
  readonly nemesis: Nemesis;
  readonly options: PlannedFault['options'];
}

const name = facts.randomPair.nemesis;
export const pairOptions = {
  targets: {
    default: 'any',
    description: 'nodes to pause or kill, as for `kill`; with any, databases and brokers are only paused',
  },
  windowMs: { default: 5000, description: 'how long the picked request keeps failing, milliseconds' },
} as const;

/** The second fault begins within this share of the shorter fault's duration, so the two overlap. */
const maxLagShare = 0.4;
/** A fault that takes longer than usual must not overlap with the next pair. */
const spareFactor = 1.2;
const numbers = 1_000_000;

/** `inject` makes a picked request fail. It comes from the harness, which names requests. */
export function randomPair(ofLeaders: readonly Candidate[], inject: Nemesis['inject']): Nemesis {
  return {
    name,
    description: 'Learns which requests do work, and makes one after the other fail while a node is paused or killed.',
    provenBy: 'the proofs of each of the two faults',
    options: pairOptions,
    actsOnCalls: () => true,
    colour: '#6b7280',
    needs: { arrivals: 'mixed' },
    typicalDurationMs: (_target, given) => millisecondsOf(given, 'windowMs', pairOptions.windowMs),
    plan(window, given) {
      const { target, random } = window;
      const options = readOptions({ nemesis: name, options: given }, pairOptions);
      const turns = turnsOf(options.targets, ofLeaders, window);
      const msOf = (one: Candidate): number => one.nemesis.typicalDurationMs(target, one.options);
      const pairMs = spareFactor * Math.max(options.windowMs, ...turns.flat().map(msOf));
      return startTimesMs(pairMs, window).flatMap((atMs, index): PlannedFault[] => {
        const pair = `${name}-${index + 1}`;
        const number = Math.floor(random() * numbers);
        // The request fails first, so that its recovery is in progress when the node fails.
        return [
          { id: `${pair}-request`, nemesis: name, atMs: Math.round(atMs), options, number },
          ...draw(turns[index % turns.length] ?? [], 1, random).map((one) => ({
            id: `${pair}-${one.nemesis.name}`,
            nemesis: one.nemesis.name,
            atMs: Math.round(atMs + random() * maxLagShare * Math.min(options.windowMs, msOf(one))),
            options: { ...defaultsOf(one.nemesis), ...one.options },
          })),
        ];
      });
    },
    inject,
  };
}

/** The pairs take turns with these lists, and draw one fault of a node from each. */
function turnsOf(
  targets: string,
  ofLeaders: readonly Candidate[],
  { target: { roles = [], defined = [] }, random }: PlanWindow,
): readonly (readonly Candidate[])[] {
  const possible = ofLeaders.filter(({ nemesis, options }) =>
    ['leader', ...(nemesis.requires?.({ ...defaultsOf(nemesis), ...options }) ?? [])].every((part) =>
      defined.includes(part),
    ),
  );
  if (targets === 'leaders') return [possible];
  if (targets !== 'any') return [[pause, kill].map((nemesis) => ({ nemesis, options: { targets } }))];
  // A program that asks only one replica mostly asks the first in its list. So that one is hit before the others.
  const ofRoles = ['first', 'one'].flatMap((which) =>
    draw(roles, roles.length, random).map(({ role, isStore }) =>
      (isStore ? [pause] : [pause, kill]).map((nemesis) => ({ nemesis, options: { targets: which, role } })),
    ),
  );
  // The leader comes first, because most mistakes show when it changes, and a short run has few pairs.
  return possible.length === 0 ? ofRoles : ofRoles.flatMap((turn) => [possible, turn]);
}

/**
 * Corrects a fault of a pair by what only the run shows. A role that is not `running` was a job, so the `fallback` is
 * paused in its place. `stores` are paused instead of killed. A fault whose nodes the user has named has no role, and
 * stays.
 */
export function corrected(
  fault: PlannedFault,
  { running, stores, fallback }: Readonly<Record<'running' | 'stores', readonly string[]> & { fallback: string }>,
): PlannedFault {
  const { role: planned = '', targets = '' } = fault.options;
  if (!fault.id.startsWith(`${name}-`) || planned === '') return fault;
  const role = running.find((one) => one === planned) ?? fallback;
  if (fault.nemesis !== kill.name || (role === planned && !stores.includes(role)))
    return { ...fault, options: { ...fault.options, role } };
  const options = { ...defaultsOf(pause), targets, role };
  return { ...fault, id: fault.id.replace(kill.name, pause.name), nemesis: pause.name, options };
}
