/**
 * Whose a change is, only an id of the journey or a row that it has made can tell. A *stray* effect has neither, such
 * as a step of a shared counter. If one attempt gets it late and the next has lost it, both look right.
 */
import {
  type Effect,
  type Entry,
  type Finding,
  formsOn,
  isAmong,
  minus,
  type Oracle,
  withoutPolls,
} from '../../logic/index.ts';
import type { Learned } from '../learn/index.ts';
import { carriesId } from '../system/index.ts';

export interface Strays {
  /** All that could still come right would show as this attempt's. */
  readonly mayPark: boolean;
  /** It has an effect too many that may be the late work of another. */
  readonly mayHaveOthers: boolean;
}

export function straysIn(oracle: Oracle, { states, path }: Learned, finding: Finding | undefined): Strays {
  if (finding === undefined || finding.isOfRace) return { mayPark: false, mayHaveOthers: false };
  const { seen, hasFailedCheck } = finding;
  const aimed = states[Math.min(withoutPolls(seen.steps).length, states.length - 1)] ?? [];
  const [usual, effects] = [oracle.withoutSuspects(aimed), oracle.withoutSuspects(seen.effects)];
  const [lacking, surplus] = [minus(usual, effects), minus(effects, usual)];
  const unusual = straysAmong(surplus, lacking).filter((effect) => !isAmong(effect, formsOn(path)));
  return {
    // What a check sees may be in no store that is read.
    mayPark:
      !hasFailedCheck && straysAmong(lacking, surplus).length === 0 && straysAmong(surplus, lacking).every(isNewRow),
    mayHaveOthers: unusual.length > 0,
  };
}

/** `parkable`: the id of the ending with which the attempt could have been parked. `finding`: its last. */
export function parkingOf(
  strays: Strays,
  parkable: string | undefined,
  finding: Finding | undefined,
): Entry<'observed'>['parking'] {
  if (strays.mayHaveOthers) return 'stirs';
  if (parkable === undefined) return undefined;
  return parkable === finding?.id ? 'saves' : 'stirs';
}

const isNewRow = ({ is, kind }: Effect): boolean => is === 'added' && kind === 'rows';

/** A new row that has a counterpart among the others is only in another state. */
function straysAmong(effects: readonly Effect[], others: readonly Effect[]): readonly Effect[] {
  const tables = others.filter(isNewRow).map(({ table }) => table);
  const takesCounterpart = (effect: Effect): boolean =>
    isNewRow(effect) && tables.includes(effect.table) && tables.splice(tables.indexOf(effect.table), 1).length > 0;
  // A row without an id must not take the counterpart of one that has it.
  const unpaired = effects
    .toSorted((a, b) => Number(hasId(b)) - Number(hasId(a)))
    .filter((one) => !takesCounterpart(one));
  return unpaired.filter((effect) => !hasId(effect));
}

/** A shared row stays shared, whatever is written into it. */
const hasId = (effect: Effect): boolean => effect.is === 'added' && carriesId({ ...effect, key: '' });
