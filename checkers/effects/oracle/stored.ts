/**
 * `exploration.json` has what the oracle was given, so that it can judge again. Rows are lines there, as everywhere
 * else in a run's files, and secrets are masked in those.
 */

import assert from 'node:assert';
import type { Ending, ExploredJourney } from '../../../core/evidence/exploration.ts';
import { type Effect, type Form, lineOf, parseLine } from '../model/index.ts';
import { acceptanceOf } from '../policy/index.ts';
import type { Baseline } from './compare.ts';
import type { JudgedEnding, Observation } from './finding.ts';
import { sideWorkIn } from './unawaited.ts';

interface StoredEffect extends Omit<Effect, 'cells' | 'roles'> {
  readonly text: string;
}

/** The same data with another type in place of each `Effect` and each `Form`. */
type WithRows<Data, NewEffect, NewForm> = Data extends Effect
  ? NewEffect
  : Data extends Form
    ? NewForm
    : Data extends object
      ? { readonly [Key in keyof Data]: WithRows<Data[Key], NewEffect, NewForm> }
      : Data;

export type Stored<Data> = WithRows<Data, StoredEffect, string>;

const storeEffects = (effects: readonly Effect[]): readonly StoredEffect[] =>
  effects.map((effect) => {
    const { cells: _, roles: __, ...rest } = effect;
    return { ...rest, text: lineOf(effect) };
  });

const loadEffects = (effects: readonly StoredEffect[]): readonly Effect[] =>
  effects.map(({ text, ...effect }) => ({ ...effect, cells: parseLine(text).cells }));

export function storeBaseline({ steps, states, path }: Baseline): Stored<Baseline> {
  return {
    steps,
    states: states.map(storeEffects),
    path: path.map((row) => ({ ...row, forms: row.forms.map(lineOf) })),
  };
}

export function loadBaseline({ reference, seams }: ExploredJourney): Baseline {
  assert(reference !== undefined, 'the run has stored the baseline of the journey');
  const { steps, states, path } = reference as Stored<Baseline>;
  return {
    steps,
    states: states.map(loadEffects),
    path: path.map((row) => ({ ...row, forms: row.forms.map(parseLine) })),
    ...sideWorkIn(seams),
  };
}

export function storeObservation({ effects, race, secondTry, ...rest }: Observation): Stored<Observation> {
  const orders = race?.orders.map((order) => ({ ...order, effects: storeEffects(order.effects) })) ?? [];
  return {
    ...rest,
    effects: storeEffects(effects),
    ...(secondTry && { secondTry: { ...secondTry, effects: storeEffects(secondTry.effects) } }),
    ...(race && { race: { ...race, orders } }),
  };
}

export function loadObservation({ seen }: Pick<Ending, 'seen'>): Observation {
  assert(seen !== undefined, 'the run has stored the observation of the ending');
  const { effects, race, secondTry, ...rest } = seen as Stored<Observation>;
  const orders = race?.orders.map((order) => ({ ...order, effects: loadEffects(order.effects) })) ?? [];
  return {
    ...rest,
    effects: loadEffects(effects),
    ...(secondTry && { secondTry: { ...secondTry, effects: loadEffects(secondTry.effects) } }),
    ...(race && { race: { ...race, orders } }),
  };
}

/** What an ending has of its finding. A failed check can't be accepted. */
export function judgementIn(
  finding: JudgedEnding,
): Omit<Ending, 'trial' | 'retries' | 'command' | 'test' | 'foundAfterMs'> {
  const { hasFailedCheck, isFinal: _, seen, ...judged } = finding;
  const found = { ...judged, seen: storeObservation(seen) };
  return hasFailedCheck ? { ...found, ignorable: [] } : { ...found, acceptance: acceptanceOf(found) };
}
