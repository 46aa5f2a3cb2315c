/** The laws judge the state after each of the two tries. This chooses which of them is the ending. */
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import {
  areSameState,
  type Effect,
  isAmong,
  isNewRecord,
  leavingOut,
  minus,
  stepInWords,
  tablesOf,
} from '../model/index.ts';
import { hasColumn, holdsMoney, matters } from '../roles/index.ts';
import type { Baseline, Comparison } from './compare.ts';
import { isDispensable } from './excuses.ts';
import type { SecondTry, SecondTryFacts } from './facts.ts';
import { type Assessment, findingOf, type JudgedEnding, type Observation } from './finding.ts';
import { type Judgement, judge, judgementOf } from './judge.ts';
import { takesMoney } from './money.ts';
import { blockedByLock, doublesIn, lockedOut, secondAnswerIn } from './second-try.ts';
import { finalState, stateAfter } from './states.ts';
import { differenceIn, lacking } from './summary.ts';

import { type Standard, weigh, withoutSuspects } from './weigh.ts';

export function assessSecondTry(seen: Observation, second: SecondTry, first: Assessment, whole: Standard): Assessment {
  const standard = untilStep(second.at, whole);
  const { baseline, rulings } = standard;
  const effects = leavingOut(second.effects, rulings.isIgnored);
  const { judged, facts, suspects, locks } = weigh({ ...seen, steps: baseline.steps, effects }, standard);
  const held = first.locks?.filter(({ names }) => locks.some((one) => one.names.some((name) => names.includes(name))));
  const again = { ...factsOf(second, seen.effects, standard), locks: held ?? [] };
  const judgement = judge({ ...facts, again }, rulings.isOverruled);
  const lacks = [...blockedByLock(facts, again), ...lockedOut(facts, again)];
  const course = {
    isComplete: facts.missing.length + facts.extra.length === 0,
    lacksRow: lacks.some((one) => !isDispensable(one, facts)),
    doubled: doublesIn(facts).find((one) => !isDispensable(one, facts))?.summary,
  };
  const steps = [...first.compared.steps, `second try: ${stepInWords(second.told)}`];
  const atEnd = {
    compared: { ...judged.compared, told: first.compared.told, steps },
    differences: { ...judged.differences, sinceOddStep: again.left },
  };

  if (first.finding?.isUndone) {
    // It may change nothing, or buy anew beside what was undone.
    const anew = [...stateAfter(second.at, baseline.states), ...minus(effects, seen.effects)];
    const { missing, extra } = weigh({ ...seen, steps: baseline.steps, effects: anew }, standard).facts;
    const isAnew = extra.length === 0 && !missing.some(matters);
    if (isAnew || areSameState(withoutSuspects(effects, rulings), withoutSuspects(seen.effects, rulings))) return first;
    const rest = judgement?.kind === 'orphaned' ? judgement : restAfter(again, atEnd, judgement?.excuses);
    return { ...first, course, finding: findingOf(seen, atEnd, rest, rulings) };
  }
  // 1. The second try ends worse than the first. But a key that has been left is a question already, unless it is a
  //    lease.
  const isAsked = lacks.length > 0 && again.hasExpiringKey && again.locks.length === 0;
  // A sign-in with a spent code leaves no session, and its other status promises none.
  const isHarmless = lacks.length > 0 && !course.lacksRow && second.told.status !== baseline.steps.at(-1)?.status;
  if (judgement && (breaksPromise(judgement) || (first.finding === undefined && !isAsked && !isHarmless)))
    return { ...first, course, finding: findingOf(seen, atEnd, judgement, rulings) };
  // 2. There was no work to complete. And a customer who was refused has no reason to try again.
  const isInStores = first.compared.with.length + first.compared.without.length > 0;
  if (first.finding === undefined || !isInStores || first.compared.told !== 'no answer') return { ...first, course };
  // 3. It completes the work. That settles nothing if money had moved, since a customer may never try again.
  const hasPaid =
    seen.effects.some(takesMoney) || again.left.some((one) => holdsMoney(one) && !isOnlyNoted(one, baseline));
  const maySettle = seen.unanswered === undefined && !hasPaid;
  const ofFirst = first.suspects.filter((name) => !wasNotReached(name, seen.effects, baseline.states.slice(second.at)));
  const ofBoth = { ...first, course, suspects: [...new Set([...ofFirst, ...suspects])] };
  if (course.isComplete && maySettle) return { ...ofBoth, finding: undefined, completed: first.finding.id };
  // 4. It has made something that the first try had not, so the first ending is out of date.
  const excuses = first.finding.excuses ?? judgement?.excuses;
  const before = weigh({ ...seen, steps: baseline.steps }, standard).facts;
  const hasAdded = minus(before.missing, facts.missing).length > 0 || lacking(facts).length < lacking(before).length;
  // But the webhook of a second issue is not that of the first.
  const isOfAnother = lacking(before).some(({ kind }) => kind === 'call') && facts.doubled.some(matters);
  if (maySettle && hasAdded && !isOfAnother) {
    const rest = restAfter(again, atEnd, excuses);
    return { ...ofBoth, finding: byTable(findingOf(seen, atEnd, rest, rulings)) };
  }
  // 5. The first ending stands, and mentions the second try.
  const summary = `${first.finding.summary}; ${course.isComplete ? 'only a second try completes it' : secondAnswerIn(again)}`;
  return { ...first, course, finding: { ...first.finding, steps, summary, ...(excuses && { excuses }) } };
}

/** A row that is still on its way says that a provider is about to be asked for the money. */
const isOnlyNoted = (row: Effect, { states }: Baseline): boolean =>
  isNewRecord(row) &&
  !isAmong(row, finalState(states)) &&
  hasColumn(row, 'state') &&
  finalState(states).some(takesMoney);

/** The first try has stopped before it wrote this table. Then only the state after the second one matters. */
function wasNotReached(
  table: string,
  effects: readonly Effect[],
  [before = [], after = []]: Baseline['states'],
): boolean {
  const rowsIn = (state: readonly Effect[]): readonly Effect[] =>
    state.filter((one) => one.kind === 'rows' && one.table === table);
  return rowsIn(after).length > 0 && areSameState(rowsIn(effects), rowsIn(before));
}

function restAfter(again: SecondTry, { differences }: Comparison, excuses: Judgement['excuses']): Judgement {
  const summary = `${secondAnswerIn(again)}, and then ${differenceIn(differences)}`;
  const kind = lacking(differences).length > 0 ? 'half done' : 'review';
  const effects = [...differences.missing, ...differences.extra];
  return judgementOf({ kind, fix: 'one-transaction' }, { summary, effects }, excuses);
}

/** What completed steps leave over in a table is one finding, whichever steps and columns it comes from. */
function byTable(finding: JudgedEnding): JudgedEnding {
  const { kind, harmed } = finding;
  if (kind !== 'review' || harmed?.of !== 'row') return finding;
  return { ...finding, harmed: { table: harmed.table, of: 'row', is: 'different' } };
}

function untilStep(at: number, standard: Standard): Standard {
  const { steps, states } = standard.baseline;
  const baseline = { ...standard.baseline, steps: steps.slice(0, at + 1), states: states.slice(0, at + 2) };
  return { ...standard, baseline, written: tablesOf(baseline.states.flat()) };
}

function factsOf(
  second: SecondTry,
  afterFirst: readonly Effect[],
  { baseline, rulings }: Standard,
): Omit<SecondTryFacts, 'locks'> {
  const before = stateAfter(second.at, baseline.states);
  const after = stateAfter(second.at + 1, baseline.states);
  const beyond = (state: readonly Effect[], other: readonly Effect[]): readonly Effect[] =>
    minus(withoutSuspects(state, rulings), withoutSuspects(other, rulings));
  const extra = beyond(afterFirst, before);
  // To delete a row of an earlier step leaves no effect.
  const gone = lacking({ missing: beyond(before, afterFirst), extra });
  const hasExpiringKey = minus(afterFirst, before).some(({ kind, is }) => kind === 'cache' && is === 'added');
  return { ...second, made: beyond(after, before), left: [...extra, ...gone], hasExpiringKey };
}
