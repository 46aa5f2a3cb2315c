/** What an attempt is given, and what it yields. */

import type {
  Assessment,
  Change,
  JudgedEnding,
  Observation,
  Oracle,
  Order,
} from '../../../../checkers/effects/index.ts';
import type { Subject } from '../../../../core/evidence/journeys.ts';
import type { JourneySource, Visit } from '../../../customers/index.ts';
import type {
  ChangeLog,
  Invariants,
  LateChange,
  Learned,
  LearningContext,
  Masks,
  NodeEnd,
  Readings,
} from '../../../learn/index.ts';
import type { PlannedTrial, Race, Schedule, SeenSeam } from '../../../plan/index.ts';
import type { Entry } from '../../verdict/index.ts';
import type { Recorder } from '../record/index.ts';
import type { UsualDelays } from './held/usual-delays.ts';
import type { Injected } from './inject.ts';
import type { UnderLoad } from './load.ts';
import type { OpenEndings } from './open-endings.ts';
import type { SameStart } from './races/same-start.ts';

export interface Attempt {
  readonly purpose: Entry<'attempted'>['purpose'];
  readonly learned: Learned;
  /** Absent: without faults. */
  readonly trial?: PlannedTrial;
  /** Of a race, without a trial: one of its orders. */
  readonly schedule?: Schedule;
  readonly retries: boolean;
  /** Both are without ageing. `watched`: for the whole horizon, whatever the state is. */
  readonly mode?: 'watched' | 'left alone';
  /** A state that is wrong gets this time from the beginning of the attempt, in place of a horizon. */
  readonly watchMs?: number;
  /** While it looks right, it is watched for this time from its beginning, which is more than a horizon. */
  readonly lateMs?: number | undefined;
  /** It is judged again after a wait that it shares with others. */
  readonly isParked?: true;
  /** That of an earlier attempt at this race. See `Injected`. */
  readonly silentMs?: number | undefined;
  /** In an earlier try, the fault at a compensation has hit nothing. It may have ended too soon. */
  readonly hasMissedCompensation?: boolean;
  /** Of a control: this request is slow. */
  readonly slowAt?: SeenSeam;
  /** It isn't waited for once this holds, since a control can tell sooner whether its difference means anything. */
  readonly endsEarly?: ((look: Assessed & Pick<Outcome, 'changes'>) => boolean) | undefined;
  /** It only prepares the attempt that counts. */
  readonly isUnjudged?: boolean;
  /** It was not served as usual, so the rest of its work may come at any time. That is no late effect of a fault. */
  readonly isUnfinished?: boolean;
  /** Once it has ended. See `Outcome`. */
  readonly wasHurried?: boolean;
  /** Once it has begun. */
  readonly number?: number;
}

export type NumberedAttempt = Attempt & { readonly number: number };
export type TrialAttempt = Attempt & { readonly trial: PlannedTrial };

export interface Assessed extends Assessment {
  readonly seen: Observation;
}

export interface Outcome extends Injected, Assessed {
  /** See `Trial`. */
  readonly excuses?: readonly string[];
  readonly number: number;
  readonly beganMs: number;
  readonly endedMs: number;
  /** The user's own code went wrong, so the ending says nothing. */
  readonly mistake: string | undefined;
  readonly changes: readonly Change[];
  /** The state was unexpected until its rows were aged. */
  readonly hasAged: boolean;
  /** Another customer has passed, or a declined copy has failed, whose changes a later look could not tell apart. */
  readonly hadCompany?: true;
  /** See `endsEarly`. Its finding counts for nothing. */
  readonly isEarly?: true;
  /** The ending has stayed for a whole horizon, without ageing. */
  readonly wasWatched: boolean;
  /** Its ending was not given a horizon, since the same has lasted for one before. */
  readonly isHurried?: true;
  /** It had looked like this ending for a while, and has moved on after so long. */
  readonly passing?: JudgedEnding;
  readonly repairedAfterMs?: number;
  /** `finding` also has what reading back has shown. */
  readonly findingInStores: JudgedEnding | undefined;
  /** Absent: nothing was read back, or it shows nothing that the stores don't. */
  readonly oddReadings?: Readings;
  /** The nodes that have ended during it. */
  readonly ends: readonly NodeEnd[];
  readonly seams: readonly SeenSeam[];
  readonly late: readonly LateChange<Attempt>[];
  /** Suspected bookkeeping in which earlier trials have changed something since. That disturbs nothing. */
  readonly lateSuspects: readonly string[];
  readonly subject: Subject;
  /** Later customers were served, but left a state that is only to review. */
  readonly laterDifference?: string;
}

/** What is learned of a race. */
export interface Orders {
  readonly all: readonly Order[];
  /** Those of the journey, and what its second actor adds to them. */
  readonly masks: Masks;
  /** What varies among its serial runs, and is not compared. */
  readonly varying: readonly string[];
  /** The columns in which each new row gets the next number. */
  readonly numbered: ReadonlyMap<string, number>;
  /** What the customer is told before a request that is sent twice. A webhook may come at another step each time. */
  readonly setUp: string;
  /** A check that expects one click says nothing about two. */
  readonly hasCheck: boolean;
}

export interface AttemptContext extends LearningContext {
  readonly changeLog: ChangeLog<Attempt>;
  readonly source: Omit<JourneySource, 'workload' | 'open'>;
  readonly sameStart: SameStart;
  /** Of the races that are learned. */
  readonly orders: ReadonlyMap<Race, Orders>;
  readonly ages: boolean;
  readonly invariants?: Invariants | undefined;
  /** Absent: it is an exploration. */
  readonly load: UnderLoad | undefined;
  /** Of `--budget`. */
  timeLeftMs(): number;
  /** Both are there once the journeys are learned. */
  readonly oracle: Oracle;
  readonly journeys: readonly Learned[];
  /** Ids of endings that have stayed for a horizon. They are not waited for again, unless recovery is slow. */
  readonly lasting: Set<string>;
  /** Slow: a state has moved on by itself after a long calm. What lasts after one fault may then pass after another. */
  readonly recovery: { isSlow: boolean };
  /** The harness is sending a customer's failed request again. No rule of the proxies sees such a copy. */
  readonly secondTry: { isUnderWay: boolean };
  /**
   * The queues whose held work has not come in the longest wait, and the callers that have not given up in it. All
   * lanes share them.
   */
  readonly outwaited: { has(queue: string): boolean; add(queue: string): void };
  readonly usualDelays: UsualDelays;
  /** By `watchKey`, the recorded endings that did so without ageing. To confirm one, it only has to come again. */
  readonly watched: ReadonlySet<string>;
  /** The journey's checks that have held on this instance. */
  readonly heldChecks: Map<Attempt, NonNullable<Visit['recheck']>>;
  readonly openEndings: OpenEndings;
  readonly recorder: Recorder;
}

/** A journey with `t.race` has no run without faults but its first serial order. */
export const scheduleOf = ({ schedule, trial, learned: { race } }: Attempt): Schedule | undefined =>
  schedule ?? trial?.schedule ?? (race && { race, order: [0, 1], points: [] });

/** What lasts in one trial may pass in another. */
export const watchKey = ({ trial, retries }: Attempt, finding: Pick<JudgedEnding, 'id'> | undefined): string =>
  JSON.stringify([trial?.name, retries, finding?.id]);

export const ordersOf = ({ orders }: AttemptContext, attempt: Attempt): Orders | undefined =>
  orders.get(scheduleOf(attempt)?.race as Race);
