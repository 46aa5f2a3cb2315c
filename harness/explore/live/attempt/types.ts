/** What an attempt is given, and what it yields. */
import type { Subject } from '../../../../core/evidence/journeys.ts';
import type {
  Assessment,
  Change,
  Entry,
  Finding,
  Masks,
  Observation,
  Oracle,
  PlannedTrial,
  Race,
  Rulings,
  Schedule,
  SeenSeam,
} from '../../logic/index.ts';
import type { Learned } from '../learn/index.ts';
import type { Recorder } from '../record/index.ts';
import type { JourneySource } from '../sources/index.ts';
import type { ChangeLog, Instance, LateChange } from '../system/index.ts';
import type { Injected } from './inject.ts';
import type { SameStart } from './races/same-start.ts';
import type { Orders } from './races/serial-orders.ts';

export interface Attempt {
  readonly learned: Learned;
  /** Absent: without faults. */
  readonly trial?: PlannedTrial;
  /** Of a race, without a trial: one of its orders. */
  readonly schedule?: Schedule;
  readonly retries: boolean;
  /**
   * Both are without ageing. `watched`: for the whole horizon, whatever the state is. `left alone`: until the state is
   * right, for `watchMs` at most.
   */
  readonly mode?: 'watched' | 'left alone';
  readonly watchMs?: number;
  /** Absent: its trial never may. */
  readonly mayPark?: boolean | undefined;
  /** It only prepares the attempt that counts. */
  readonly isUnjudged?: boolean;
  /** Once it is over, and owns what it has made. */
  readonly beganMs?: number;
}

export type TrialAttempt = Attempt & { readonly trial: PlannedTrial };

export interface Outcome extends Injected, Assessment {
  readonly seen: Observation;
  readonly beganMs: number;
  readonly endedMs: number;
  /** The user's own code went wrong, so the ending says nothing. */
  readonly mistake: string | undefined;
  readonly changes: readonly Change[];
  /** The state was unexpected until its rows were aged. */
  readonly hasAged: boolean;
  /** The ending has stayed for a whole horizon, without ageing. */
  readonly wasWatched: boolean;
  /** It has not stayed for a horizon yet. */
  readonly isParked: boolean;
  /** See `observed` of the log. */
  readonly parking: Entry<'observed'>['parking'];
  /** It has seen a change that may be the work of a parked attempt, and that is not among `late`. */
  readonly mayHaveStirred: boolean;
  readonly seams: readonly SeenSeam[];
  readonly late: readonly LateChange<Attempt>[];
  readonly subject: Subject;
  /** Later customers were served, but left a state that is only to review. */
  readonly laterDifference?: string;
}

export interface AttemptContext {
  readonly instance: Instance;
  readonly changeLog: ChangeLog<Attempt>;
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly source: Pick<JourneySource, 'journeys' | 'checksEverything'>;
  readonly sameStart: SameStart;
  /** Of the races that are learned. */
  readonly orders: ReadonlyMap<Race, Orders>;
  readonly ages: boolean;
  /** It is there once the journeys are learned. */
  readonly oracle: Oracle;
  /** Ids of endings that have stayed for a horizon. They are not waited for again. */
  readonly lasting: Set<string>;
  /** By `watchKey`, the recorded endings that did so without ageing. To confirm one, it only has to come again. */
  readonly watched: ReadonlySet<string>;
  readonly recorder: Recorder;
}

/** A journey with `t.race` has no run without faults but its first serial order. */
export const scheduleOf = ({ schedule, trial, learned: { race } }: Attempt): Schedule | undefined =>
  schedule ?? trial?.schedule ?? (race && { race, order: [0, 1], points: [] });

/** What lasts in one trial may pass in another. */
export const watchKey = ({ trial, retries }: Attempt, finding: Pick<Finding, 'id'> | undefined): string =>
  JSON.stringify([trial?.name, retries, finding?.id]);

export const ordersOf = ({ orders }: AttemptContext, attempt: Attempt): Orders | undefined =>
  orders.get(scheduleOf(attempt)?.race as Race);
