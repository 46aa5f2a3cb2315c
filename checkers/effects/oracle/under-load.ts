/** What `harness test` allows beyond an exploration. See `judgedBy` of an `Observation`. */
import { breaksPromise, type Ending } from '../../../core/evidence/exploration.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { areSameState, digestOf, parseLine, tablesOf } from '../model/index.ts';
import type { Baseline } from './compare.ts';
import { deviationOf } from './crowd-excuses.ts';
import type { Assessment, JudgedEnding, Observation } from './finding.ts';
import { isRefusal } from './losses.ts';

export function underLoad(assessed: Assessment, seen: Observation, { states }: Baseline): Assessment {
  const { finding } = assessed;
  const isAboutSystem = ['stuck', 'died', 'crashed', 'deposed'].includes(finding?.kind ?? '');
  if (seen.judgedBy === 'check' && !isAboutSystem)
    return { ...assessed, suspects: [], traces: [], locks: [], finding: finding?.hasFailedCheck ? finding : undefined };
  const isAllDone = seen.effects.length > 0 && areSameState(states.at(-1) ?? [], finding?.seen.effects ?? []);
  // Only the first answer may turn a customer away.
  const isTriedAgain =
    seen.secondTry !== undefined && (finding?.told !== 'another answer' || assessed.course?.lacksRow);
  const isOfMore =
    isTriedAgain || (seen.race ?? assessed.oddReads?.[0]) !== undefined || hasFailedOwnCheck(seen, finding);
  const isExcused = !seen.busy && !isOfMore && !(isAllDone && hasLostResult(seen));
  if (finding === undefined || (isExcused && isOnlyTurnedAway(finding, isAllDone)))
    return { ...assessed, finding: undefined };
  return seen.isOfTakeover ? { ...assessed, finding: asOfTakeover(finding) } : assessed;
}

const hasFailedOwnCheck = ({ failedTest }: Observation, finding: JudgedEnding | undefined): boolean =>
  failedTest !== undefined && finding?.told === 'success';

/**
 * A takeover only delays the work. So a customer who has waited for it, and whose next read is refused, may have been
 * left with what the stale node has made. One who has polled in vain has had no such read before.
 */
function hasLostResult({ hasOutwaitedPause, steps }: Observation): boolean {
  const [before, last] = steps.slice(-2);
  if (!hasOutwaitedPause || before === undefined || last === undefined) return false;
  return isRead(before.name) && before.outcome === 'ok' && isRead(last.name) && isRefusal(last);
}

const asOfTakeover = (ending: JudgedEnding): JudgedEnding =>
  (ending.harmed === undefined && ending.kind !== 'deposed') || ending.kind === 'stuck'
    ? ending
    : { ...ending, id: digestOf(`${ending.id} takeover`), isOfTakeover: true };

/** Under load, a system may well turn customers away. But it must not refuse a write, and then do all the work. */
function isOnlyTurnedAway(ending: JudgedEnding, isAllDone: boolean): boolean {
  const { kind, ruling, seen, told, excuses } = ending;
  const isRefused =
    told === 'another answer' && seen.steps.some(({ name, outcome }) => outcome === 'refused' && !isRead(name));
  const hasRows = ending.with.length + ending.without.length > 0;
  return kind === 'review' && !ruling && !excuses && !hasRows && !(isRefused && isAllDone);
}

/** See `deviationOf`. Empty unless it would break a promise, but for an excuse. */
export function deviationsIn(
  ending: Pick<Ending, 'kind' | 'excuses' | 'with' | 'without'> | undefined,
): readonly string[] {
  if (ending === undefined || !(breaksPromise(ending) || ending.excuses !== undefined)) return [];
  const rows = { missing: ending.without.map(parseLine), extra: ending.with.map(parseLine) };
  return tablesOf([...rows.missing, ...rows.extra]).map((table) => deviationOf(table, rows));
}
