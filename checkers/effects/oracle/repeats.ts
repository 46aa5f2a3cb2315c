/**
 * What a system repeats without any fault. That is a finding, and never the usual ending. So the baseline has such an
 * effect once, and a trial is not blamed for the copy.
 */
import { type Effect, type Form, isNewRecord, minus, parseLine, tablesOf } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import { classify, hasRole, isMoney } from '../roles/index.ts';
import type { Baseline } from './compare.ts';
import { areCopies, timesOf, twinsIn } from './doubles.ts';
import type { JudgedEnding, Observation } from './finding.ts';
import { isStoredAsFailed, overRefundedIn } from './money.ts';

type State = readonly Effect[];

/**
 * Takes the final states of runs without faults. The result finds the copies in any such state: the refunds beyond what
 * was charged, and further ones of an effect that some of these runs have only once.
 */
export function copiesAmong(
  runs: readonly State[],
  rulings: Rulings,
): <One extends Effect>(run: readonly One[]) => One[] {
  const withRoles = classify({ states: [], path: [] }, rulings);
  const records = withRoles(runs.flat()).filter((one) => isNewRecord(one) && !hasRole(one, 'bookkeeping'));
  const singles = tablesOf(records).flatMap((table) => {
    const own = runs.map((run) => run.filter((one) => one.table === table));
    const [least = []] = own.toSorted((a, b) => a.length - b.length);
    if (own.every(({ length }) => length === least.length)) return [];
    const repeated = least.filter((one) => isNewRecord(one) && own.some((run) => twinsIn(one, run) > 1));
    const once = repeated.filter((one) => twinsIn(one, least) === 1);
    const isOnlyRepeated = (run: State): boolean =>
      minus(least, run).length === 0 && minus(run, least).every((one) => twinsIn(one, once) > 0);
    return own.every(isOnlyRepeated) ? once : [];
  });
  return (given) => {
    const run = withRoles(given);
    const refunds = overRefundedIn(run);
    return run.filter((one, at) => {
      const usual = refunds.get(one) ?? twinsIn(one, singles);
      // What another run lacks may have come late, and be that customer's.
      return (
        usual > 0 && twinsIn(one, run.slice(0, at)) >= usual && runs.every((other) => twinsIn(one, other) >= usual)
      );
    });
  };
}

/** Customers may rightly differ in anything else. */
export const repeatsMoney = (copy: Effect): boolean => isMoney(copy) && !isStoredAsFailed(copy);

/** No difference between customers explains it. */
export const refundsTwice = (finding: JudgedEnding | undefined): finding is JudgedEnding =>
  finding?.kind === 'doubled' && finding.ruling?.is !== 'accepted' && overRefundedIn(finding.seen.effects).size > 0;

/** Takes off the copies that are a finding already. If there are yet more, chance may be the cause too. */
export function withoutRepeats({ repeats = [], ...seen }: Observation, baseline: Baseline | undefined): Observation {
  if (repeats.length === 0 || baseline === undefined) return seen;
  const copies = repeats.map(parseLine);
  const withoutCopy = (effects: State, copy: Form): State => {
    const [now, usual] = timesOf(copy, effects, baseline.states);
    const last = effects.findLastIndex((one) => areCopies(copy, one, baseline.states));
    return now > Math.max(1, usual) ? effects.toSpliced(last, 1) : effects;
  };
  const withoutFaults = [...(seen.crowd?.withoutFaults ?? []), ...tablesOf(copies).map((table) => `more ${table}`)];
  const excused = { ...seen, crowd: { ...seen.crowd, withoutFaults } };
  // The serial orders of a race have their own copies.
  if (seen.race !== undefined) return excused;
  const { effects, secondTry } = seen;
  return {
    ...excused,
    effects: copies.reduce(withoutCopy, effects),
    ...(secondTry && { secondTry: { ...secondTry, effects: copies.reduce(withoutCopy, secondTry.effects) } }),
  };
}
