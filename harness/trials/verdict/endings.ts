/** The endings of one lane, and whether they came again. */

import { parseLine } from '../../../checkers/effects/index.ts';
import { breaksPromise, type Ending } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { checksOf, type Entry, type Log } from './log.ts';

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
 * so that a difference in them proves nothing. Nor does a repetition of one of the `suspects`.
 */
export function endingsIn(lane: Log, distrusted: readonly string[], suspects: readonly Standing[]): readonly Ending[] {
  const standing = standingIn(lane);
  const confirmations = confirmationsIn(lane, standing);
  for (const one of standing)
    if (suspects.some(({ trial, ending }) => trial === one.trial && ending.id === one.ending.id))
      confirmations.delete(one.attempt);
  return [...Map.groupBy(standing, ({ ending }) => ending.id).values()].map((same) => {
    // Two endings may have become one under a new accept file, of which only the second was confirmed.
    const { ending } =
      same.find(({ attempt }) => confirmations.get(attempt)) ??
      same.find((one) => one.ending.isConfirmed) ??
      // What a crowd has shown only once, a later trial may still confirm.
      same.find((one) => one.ending.isConfirmed === undefined) ??
      (same[0] as Standing);
    const { story, schedule } = same.find((one) => one.trial === ending.trial && one.ending.story)?.ending ?? {};
    const results = same.flatMap(({ attempt }) => confirmations.get(attempt) ?? []);
    const isShaky =
      ending.acceptance !== undefined &&
      [...ending.with, ...ending.without].some((line) => distrusted.includes(parseLine(line).table));
    const isConfirmed = ending.isConfirmed || (results.length === 0 ? undefined : results.includes(true) && !isShaky);
    return { ...ending, ...defined({ story, schedule, isConfirmed }) };
  });
}

/** By the number of an attempt: did its ending come again without ageing, and stay for the whole horizon? */
function confirmationsIn(lane: Log, standing: readonly Standing[]): Map<number, boolean> {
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
