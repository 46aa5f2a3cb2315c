/** An ending that is not expected, as one attempt has met it. */

import { breaksPromise, type Ending, endingKinds } from '../../../core/evidence/exploration.ts';
import { invariantsIn } from '../../../core/evidence/explored/invariants.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { defined } from '../../../core/util/defined.ts';
import { asShown, digestOf, type Effect, isOutside, minus, tablesOf } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import type { Lock } from '../roles/index.ts';
import { briefLineOf, briefly } from './brief.ts';
import type { Comparison, EndingLines } from './compare.ts';
import { declinedChargeIn } from './declined-charge.ts';
import type { Circumstances, Course, SecondTry } from './facts.ts';
import { harmedIn } from './harmed.ts';
import type { Judgement } from './judge.ts';
import { isStoredAsFailed } from './money.ts';
import type { OddRead, ReadsBack } from './read-back.ts';
import type { RaceObservation } from './serial-orders.ts';

/** What the judge is given: plain data, which is stored with an ending. */
export interface Observation extends Circumstances {
  readonly journey: string;
  /** The name that the journey and the other tests of its command have together. */
  readonly suite?: string | undefined;
  /** How its command has failed, which passes without faults. */
  readonly failedTest?: string | undefined;
  readonly steps: readonly ToldStep[];
  readonly effects: readonly Effect[];
  /** Then its orders take the place of the journey's baseline. */
  readonly race?: RaceObservation;
  /** The tables that the readers of stores have left out on purpose. */
  readonly leftOut?: readonly string[];
  /** As `table.column`: those that show a value here, and are masked in other rows or journeys. */
  readonly unmasked?: readonly string[];
  /** Tables and columns that a plain read changes too. */
  readonly changedByReads?: readonly string[];
  /** As `table.column`: numbers that a mere delay makes grow. They are not compared. */
  readonly durations?: readonly string[];
  /** Tables and `table.column` that a retry or a takeover changes by itself. They are not compared. */
  readonly bookkeeping?: readonly string[];
  /**
   * Of `harness test`, where a system may turn customers away. Only the effects count then, or only the check if the
   * journey has one.
   */
  readonly judgedBy?: 'effects' | 'check';
  /** The same: another node has taken over from a paused one. That harm has a cause and a fix of its own. */
  readonly isOfTakeover?: true;
  /** And the customer was still there when the paused node went on. */
  readonly hasOutwaitedPause?: true;
  /** How many webhooks a run without faults gets. */
  readonly webhooks?: number;
  /** As lines: the copies that some customers get without faults too. See `repeats.ts`. */
  readonly repeats?: readonly string[] | undefined;
  readonly readBack?: ReadsBack;
  readonly secondTry?: SecondTry;
}

export interface JudgedEnding
  extends EndingLines,
    Omit<Judgement, 'violation'>,
    Pick<
      Ending,
      | 'id'
      | 'journey'
      | 'ruling'
      | 'isOfRace'
      | 'isOfTakeover'
      | 'harmed'
      | 'declinedCharge'
      | 'brokenRows'
      | 'invariants'
    > {
  readonly hasFailedCheck: boolean;
  readonly brief: NonNullable<Ending['brief']>;
  readonly seen: Observation;
}

export interface Assessment {
  readonly compared: EndingLines;
  /** Absent: the ending is expected, but for `suspects`. */
  readonly finding: JudgedEnding | undefined;
  /** The suspected bookkeeping in which it differs. */
  readonly suspects: readonly string[];
  /** The bookkeeping in which it differs, and that needs no question. See `roles/traces.ts`. */
  readonly traces?: readonly string[];
  /** Those that are still held after the first try. */
  readonly locks?: readonly Lock[];
  /** Also those that don't name the ending. */
  readonly oddReads?: readonly OddRead[];
  /** Of the second try, if there was one. */
  readonly course?: Course | undefined;
  /** The id of the ending that the second try has put right. */
  readonly completed?: string | undefined;
}

export function findingOf(
  seen: Observation,
  { compared, differences }: Comparison,
  judgement: Judgement,
  rulings: Rulings,
): JudgedEnding {
  const { journey, failedCheck, laterCustomers } = seen;
  const hasFailedCheck = failedCheck !== undefined && laterCustomers === undefined;
  const invariants = invariantsIn(failedCheck);
  // Ids and counts in a summary would make every ending a new one.
  const words = endingKinds[judgement.kind].differsBySummary ? judgement.summary.replace(/\S*\d\S*/g, '') : '';
  // Once an answer has settled the difference, these name the ending. So trials that differ in them must stay apart.
  const hidden = [
    seen.died,
    seen.crashed,
    seen.busy?.kind,
    seen.unanswered,
    seen.race?.actors,
    seen.stoppedJob,
    invariants,
    judgement.isUndone && 'undone',
  ].flatMap((one) => one ?? []);
  const named = [journey, compared.told, judgement.kind, compared.without, compared.with, words, hasFailedCheck];
  const id = digestOf(JSON.stringify([...named, ...hidden]));
  const { extra, unfamiliar, doubled, missing, effects } = differences;
  const without = asShown(missing, extra);
  const more = asShown(extra, missing);
  const passing = asShown(
    extra.filter((one) => !unfamiliar.includes(one) && !doubled.includes(one)),
    missing,
  );
  // Only a person knows whether failed work should have given these back, as it should a slot or a hold.
  const standing = unfamiliar.some(isStoredAsFailed) ? minus(effects, extra).filter(({ kind }) => kind === 'rows') : [];
  const brief = {
    without: briefly(without, more),
    with: briefly(more, without, 'extra'),
    stoppedAt: briefly(passing, without),
    outside: tablesOf([...effects, ...missing].filter(isOutside)),
    ...(standing.length > 0 && { standing: standing.map(briefLineOf) }),
  };
  const { violation: _, isUndone, ...judged } = judgement;
  // A check says what its author has lost. A row that is missing beside that may be mere bookkeeping.
  const harmed =
    isUndone || (hasFailedCheck && judged.kind !== 'doubled') ? undefined : harmedIn(judgement, differences);
  // Ignoring what shows a broken promise, such as the key of a stale read, would hide the bug.
  const isBroken = breaksPromise(judged) || judged.excuses !== undefined;
  const ignorable = compared.ignorable.filter((name) => !(isBroken && name === harmed?.table));
  // In a race, the charge may be that of the other actor.
  const isVague = ['review', 'half done', 'unfinished'].includes(judged.kind) && seen.race === undefined && !isUndone;
  const declinedCharge = isVague ? declinedChargeIn({ compared, differences }) : undefined;
  const found = {
    ...compared,
    ignorable,
    ...judged,
    ...defined({ harmed, brokenRows: seen.brokenRows }),
    ...(invariants.length > 0 && { invariants }),
    ...(declinedCharge !== undefined && { declinedCharge, harm: 'money' as const }),
    id,
    journey,
    hasFailedCheck,
    brief,
    seen,
    ...(seen.race && { isOfRace: true as const }),
    ...(isUndone && { isUndone }),
  };
  const ruling = hasFailedCheck
    ? undefined
    : rulings.rulingOn({ ...found, unmasked: seen.unmasked }, seen.leftOut, seen.suite);
  return { ...found, ...defined({ ruling: ruling ?? (isUndone && compensated) }) };
}

/** It is watched as what a policy allows is, since a late webhook may still do the work. */
const compensated = { is: 'accepted', because: 'all that it had done was undone', isByPolicy: true } as const;

/** As `table` or `table.column`: the locks that nothing shows to end by themselves. */
export const keptLocksIn = ({ locks = [] }: Assessment): readonly string[] =>
  locks.flatMap(({ hasEnd, names }) => (hasEnd ? [] : names));

/**
 * A second try can't take back a broken promise or a ruling, and says nothing of a system that is unwell. A refusal is
 * an answer, unless a lock may have caused it.
 */
export const mayTryAgain = ({ busy, died = [] }: Observation, { finding, compared, locks = [] }: Assessment): boolean =>
  (compared.told === 'no answer' || (compared.told === 'another answer' && locks.length > 0)) &&
  busy === undefined &&
  died.length === 0 &&
  (finding === undefined ||
    finding.ruling?.isByPolicy === true ||
    (finding.ruling === undefined && ['half done', 'review'].includes(finding.kind)));

/** It needs watching. That includes what a policy accepts, since a mail may be lost once, but not for good. */
export const isOpen = <One extends Pick<JudgedEnding, 'ruling'>>(finding: One | undefined): finding is One =>
  finding !== undefined && (finding.ruling?.is !== 'accepted' || finding.ruling.isByPolicy === true);
