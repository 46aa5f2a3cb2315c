/**
 * Injects two faults at once, again and again: a failure at a request, and a fault of a node. A target that survives
 * each alone may still fail when both happen together. Its requests are known only once it runs, so the plan has a
 * number for each pair, with which the run picks one.
 */

import * as facts from '../../core/evidence/facts.ts';
import { isDrawn } from '../../core/evidence/pairs.ts';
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

type Turn = readonly Candidate[];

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
/** A storm may keep customers from the picked request, so that fails alone at first. It ends long before the storm. */
const stormOverlapMs = 3000;
const numbers = 1_000_000;

/** `inject` makes a picked request fail. It comes from the harness, which names requests. */
export function randomPair(
  ofLeaders: readonly Candidate[],
  inject: Nemesis['inject'],
  observed: readonly Nemesis[] = [],
): Nemesis {
  return {
    name,
    description: 'Learns which requests do work, and makes one after the other fail while a node is paused or killed.',
    provenBy: 'the proofs of each of the two faults',
    options: pairOptions,
    actsOnCalls: () => true,
    colour: '#6b7280',
    needs: { arrivals: 'mixed' },
    typicalDurationMs: (_target, given) => millisecondsOf(given, 'windowMs', pairOptions.windowMs),
    drawing: (variants) => randomPair(ofLeaders, inject, variants),
    plan(window, given) {
      const { target, random } = window;
      const options = readOptions({ nemesis: name, options: given }, pairOptions);
      const { targets, windowMs } = options;
      const usual = turnsOf(targets, ofLeaders, window);
      const turns = targets === 'any' ? withObserved(usual, observed) : usual;
      const turnAt = (index: number): Turn => turns[index % turns.length] ?? [];
      const msOf = (one: Candidate): number => one.nemesis.typicalDurationMs(target, one.options);
      const stormLagMs = Math.max(maxLagShare * windowMs, windowMs - stormOverlapMs);
      const lagMs = (one: Candidate): number =>
        isStorm(one) ? stormLagMs : random() * maxLagShare * Math.min(windowMs, msOf(one));
      const usualMs = spareFactor * Math.max(windowMs, ...usual.flat().map(msOf));
      const pairMs = (index: number): number =>
        Math.max(usualMs, ...turnAt(index).map((one) => (isStorm(one) ? stormLagMs + msOf(one) : 0)));
      const drawn: Nemesis[] = [];
      // An observed variant takes its points or callees in turn, by the number at the end of its id.
      const nextName = ({ nemesis }: Candidate): string => {
        if (!observed.includes(nemesis)) return nemesis.name;
        drawn.push(nemesis);
        return `${nemesis.name}-${drawn.filter((one) => one === nemesis).length}`;
      };
      return startTimesMs(pairMs, window).flatMap((atMs, index): PlannedFault[] => {
        const pair = `${name}-${index + 1}`;
        const number = Math.floor(random() * numbers);
        // The request fails first, so that its recovery is in progress when the node fails.
        return [
          { id: `${pair}-request`, nemesis: name, atMs: Math.round(atMs), options, number },
          ...draw(turnAt(index), 1, random).map((one) => ({
            id: `${pair}-${nextName(one)}`,
            nemesis: one.nemesis.name,
            atMs: Math.round(atMs + lagMs(one)),
            options: { ...defaultsOf(one.nemesis), ...one.options },
          })),
        ];
      });
    },
    inject,
  };
}

const isStorm = ({ nemesis }: Candidate): boolean => nemesis.needs?.steadyLoad === true;

/** Adds each variant once for two usual turns. A storm never comes first, since it may be too long for a short run. */
function withObserved(usual: readonly Turn[], observed: readonly Nemesis[]): readonly Turn[] {
  const added = observed.map((nemesis): Turn => [{ nemesis, options: {} }]);
  const storms = added.filter((turn) => turn.some(isStorm));
  const others = added.filter((turn) => !storms.includes(turn));
  return usual.flatMap((turn, at) => (at % 2 === 0 ? [...others, turn].toSpliced(1, 0, ...storms) : [turn]));
}

/** The pairs take turns with these lists, and draw one fault of a node from each. */
function turnsOf(
  targets: string,
  ofLeaders: readonly Candidate[],
  { target: { roles = [], defined = [] }, random }: PlanWindow,
): readonly Turn[] {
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
  if (!isDrawn(fault) || planned === '') return fault;
  const role = running.find((one) => one === planned) ?? fallback;
  if (fault.nemesis !== kill.name || (role === planned && !stores.includes(role)))
    return { ...fault, options: { ...fault.options, role } };
  return asPause(fault, { targets, role });
}

export function asPause(fault: PlannedFault, nodes: PlannedFault['options']): PlannedFault {
  const options = { ...defaultsOf(pause), ...nodes };
  return { ...fault, id: fault.id.replace(fault.nemesis, pause.name), nemesis: pause.name, options };
}
