/** The endings of one lane, and whether they came again. */

import { parseLine } from '../../../checkers/effects/index.ts';
import { breaksPromise, type Ending, endingKinds } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { checkedIn, checksOf, type Entry, entriesOf, type Log } from './log.ts';

export type Standing = Entry<'observed'> & { readonly ending: Ending };

/** The attempts that had an ending which was not withdrawn. */
export function standingIn(lane: Log): readonly Standing[] {
  let standing: Standing[] = [];
  for (const entry of lane) {
    if (entry.is === 'observed' && entry.ending !== undefined) standing.push(entry as Standing);
    if (entry.is === 'withdrawn') standing = standing.filter(({ attempt }) => !entry.attempts.includes(attempt));
  }
  return standing;
}

/**
 * Trials come simplest first, so an ending keeps its first. `distrusted`: tables whose fault-free state was not final,
 * so that a difference in them proves nothing.
 */
export function endingsIn(lane: Log, distrusted: readonly string[]): readonly Ending[] {
  const standing = standingIn(lane);
  const confirmations = confirmationsIn(lane, standing);
  return [...Map.groupBy(standing, ({ ending }) => ending.id).values()].map((same) => {
    // Two endings may have become one under a new accept file, of which only the second was confirmed.
    const { ending } = same.find(({ attempt }) => confirmations.get(attempt)) ?? (same[0] as Standing);
    const { story, schedule } = same.find((one) => one.trial === ending.trial && one.ending.story)?.ending ?? {};
    const results = same.flatMap(({ attempt }) => confirmations.get(attempt) ?? []);
    const isShaky =
      ending.acceptance !== undefined &&
      [...ending.with, ...ending.without].some((line) => distrusted.includes(parseLine(line).table));
    const isConfirmed = results.length === 0 ? undefined : results.includes(true) && !isShaky;
    return { ...ending, ...defined({ story, schedule, isConfirmed }) };
  });
}

/** By the number of an attempt: did its ending come again without ageing, and stay for the whole horizon? */
function confirmationsIn(lane: Log, standing: readonly Standing[]): ReadonlyMap<number, boolean> {
  const attemptAt = (number: number | undefined): Standing | undefined =>
    standing.find(({ attempt }) => attempt === number);
  const results = new Map<number, boolean>();
  for (const { check, again, isElsewhere } of checksOf(lane, 'confirmation')) {
    const first = 'of' in check ? attemptAt(check.of.attempt) : undefined;
    const second = attemptAt(again);
    if (first === undefined || isElsewhere || ('isOfTrial' in check && again === undefined)) continue;
    results.set(first.attempt, first.ending.id === second?.ending.id);
    // Three charges may come again as four. That ending has been watched too, and is the second of this trial.
    if (second && breaksPromise(first.ending) && breaksPromise(second.ending)) results.set(second.attempt, true);
  }
  return results;
}

export const mayBeRepaired = ({ ending, isFinal }: Standing): boolean =>
  ending.ruling === undefined &&
  breaksPromise(ending) &&
  isFinal !== true &&
  ending.isOfRace !== true &&
  !endingKinds[ending.kind].needsName;

export const repairedTrialsIn = (lane: Log): readonly string[] =>
  standingIn(lane).flatMap(({ trial, ending }) => (ending.kind === 'repaired' ? trial : []));

/**
 * The attempts with a broken promise whose data have changed since they ended, the quickest first. `afterMs` is from
 * the beginning of the attempt to its last change.
 */
export function changedAfterTheirEnd(lane: Log): readonly (Standing & { readonly afterMs: number })[] {
  const standing = standingIn(lane);
  const late = entriesOf(lane, 'late');
  const repaired = repairedTrialsIn(lane);
  // A repair withdraws the ending, so these did not come right again.
  const checked = checkedIn(lane, 'repair').map(({ attempt }) => attempt);
  const lasting = standing.flatMap(({ attempt, ending }) => (checked.includes(attempt) ? ending.id : []));
  return standing
    .filter((one) => mayBeRepaired(one) && !lasting.includes(one.ending.id) && !repaired.includes(one.trial))
    .flatMap((one) => {
      const last = late.findLast(({ owner }) => owner?.attempt === one.attempt);
      return last === undefined ? [] : { ...one, afterMs: last.seenMs - one.beganMs };
    })
    .sort((a, b) => a.afterMs - b.afterMs);
}
