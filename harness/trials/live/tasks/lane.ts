/** What the tasks of one lane share. */
import assert from 'node:assert';
import type { Ending } from '../../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import type { CodeChange, Earlier, ExploreOptions, PlannedTrial } from '../../../plan/index.ts';
import type { Clock } from '../../../runs/index.ts';
import { type AttemptOfTrial, entriesOf, lateMsOf, type Recheck } from '../../verdict/index.ts';
import type { Instances, Outcome, TrialAttempt } from '../attempt/index.ts';
import type { OtherLanes, Recorder } from '../record/index.ts';
import type { Load, Rehearsal } from './load.ts';
import type { Planner } from './planner.ts';
import type { Unserved } from './unserved.ts';

export interface ExplorerOptions extends ExploreOptions {
  readonly failFast: boolean;
  readonly clock: Clock;
  readonly secrets?: Secrets;
  /** See `KnownEndings`. */
  readonly isKnown?: (ending: Ending, trial: string) => boolean;
  /** Under load: has this trial had a finding that is known? */
  readonly isKnownAt?: (trial: string) => boolean;
  /** From then on, the run stops at its first finding. */
  readonly failFastAfterMs?: number | undefined;
  /** What `since` names. */
  readonly earlier?: Earlier | undefined;
  readonly rechecking?: Recheck | undefined;
  readonly others?: Pick<OtherLanes, 'started' | 'offer' | 'count' | 'haveFound'> | undefined;
  /** The other lanes may start by what the first runs show. */
  readonly offersGuess?: boolean;
  /** What `changed` names. */
  readonly change?: CodeChange | undefined;
  /** How much of a budget, or of a gate's time, had passed when `clock` began. */
  readonly spentMs?: number;
  /** Is called after the last check, before the system stops. */
  onDone?(): void;
  /** Returns whether no other lane has this trial, race or confirmation. */
  claim?(what: string): boolean;
  /** Has another lane claimed it? */
  isTaken?(what: string): boolean;
  /** Shows what it is doing. */
  status?(phase: string): void;
  /** Is awaited between two tasks, when nothing waits for the proxies. */
  onPause?(): Promise<void>;
}

export type Repeat = (trial: Pick<PlannedTrial, 'name' | 'journey'>) => Pick<Ending, 'command' | 'test'>;

export interface Lane {
  readonly options: ExplorerOptions;
  readonly instances: Instances;
  readonly recorder: Recorder;
  readonly planner: Planner;
  /** Absent: it is an exploration. */
  readonly load: Load | undefined;
  /** How long its first copy of the system took to start. */
  startMs: number;
  /** Under load, once it has rehearsed. */
  rehearsed?: Rehearsal;
  /** Under load: those that every lane with the same lessons plans. */
  commonTrials?: readonly string[];
  /** The experiments of `noise-controls.ts` that have been made. */
  readonly experiments: Set<string>;
  readonly unserved: Unserved;
  /** Says how a user repeats a trial. */
  readonly repeat: Repeat;
  /**
   * The attempts since a customer was last served as usual. `unprobed`: an unexpected ending that no probe followed.
   */
  suspects: readonly { readonly attempt: TrialAttempt; readonly unprobed?: Outcome }[];
}

/** Another attempt at a trial that the log names. */
export function attemptOf(lane: Lane, { trial: name, retries }: Omit<AttemptOfTrial, 'attempt'>): TrialAttempt {
  const trial = lane.planner.planned.get(name);
  const learned = lane.instances.journeys.find((one) => one.name === trial?.journey);
  assert(trial !== undefined && learned !== undefined, `${name} is due, but was never planned`);
  const tries = entriesOf(lane.recorder.log, 'tried').filter((one) => one.trial === name);
  // The customers of a load retry where their journey allows it.
  return {
    purpose: 'repetition',
    learned,
    trial,
    retries: retries || (lane.load !== undefined && learned.repeatable.length > 0),
    silentMs: tries.find(({ silentMs }) => silentMs !== undefined)?.silentMs,
    hasMissedCompensation: trial.compensations !== undefined && tries.some(({ missed }) => missed !== undefined),
  };
}

/** The same without ageing, and for as long as its late changes may take. */
export function watchedAttemptOf(lane: Lane, of: AttemptOfTrial): TrialAttempt {
  return { ...attemptOf(lane, of), mode: 'watched', lateMs: lateMsOf(lane.recorder.log, of) };
}
