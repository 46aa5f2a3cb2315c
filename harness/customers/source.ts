/** What can be explored: journeys in code, a command, or the customers that a workload brings. */

import type { RequestView } from '../../core/contracts/links.ts';
import type { Question } from '../../core/evidence/exploration.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { CheckOutcome, Subject } from '../../core/evidence/journeys.ts';
import type { ToldStep } from '../../core/evidence/steps.ts';
import type { Deployment, Run, Stage } from '../runs/index.ts';
import type { Actor } from '../workloads/index.ts';
import type { Abandoner } from './command/abandoned.ts';
import type { Reads } from './reads.ts';

/** `hadOnlyStores`: no service was called meanwhile, so an outside effect is the late work of a journey. */
export type EndOfAside = (hadOnlyStores: boolean) => Promise<void>;

/** How the customer of one trial behaves. */
export interface Customer {
  /** Otherwise it gives up at the first step without an answer. */
  readonly retries: boolean;
  /** It meets no fault and no race, so the errors of GraphQL that it gets are ones that the journey expects. */
  readonly isFaultFree?: boolean;
  /** If its command passes, the requests that it has abandoned become part of the baseline. */
  readonly mayAbandon?: Abandoner;
  /** It is the first since a development server has started, so its test gets more time. */
  readonly isFirst?: boolean;
  /** It waits so much longer for answers, because a development server may have to compile. */
  readonly compileMs?: number;
  /** Is awaited before each step is sent. `readsSoFar` is absent where `Visit.reads` is. */
  beforeStep?(name: string, readsSoFar?: () => Promise<Reads>): Promise<void>;
  /** Is called after each attempt without an answer. */
  onNoAnswer?(): void;
  /** Once this holds, nothing that it still sends matters, so a command without a clean-up is ended. */
  isDismissed?(): boolean;
  /** Directs `t.race`. Absent: the journey ends before it. */
  race?(actors: readonly [Actor, Actor]): Promise<unknown>;
  /** Is awaited when the steps that only prepare are over, while `isSparing` still holds. */
  afterSpared(): Promise<unknown>;
  /** What changes until its result is called is no effect of the journey. Absent: the visit is not judged. */
  readonly setAside?: ((ids: Visit['ids']) => Promise<EndOfAside>) | undefined;
}

export interface Visit {
  readonly steps: readonly ToldStep[];
  /** Of its `t.race`. */
  readonly actors?: readonly [string, string];
  /** Some of its steps ran at once, outside a race. */
  readonly hasOverlap?: true;
  /** The step that got no answer was one that may be repeated. */
  readonly mayRetry: boolean;
  /** The names of all that may. */
  readonly repeatable?: readonly string[];
  readonly subject: Omit<Subject, 'alone'>;
  /** Values that are new in each visit, by the names that endings show for them. */
  readonly ids: ReadonlyMap<string, string>;
  /** Absent: this kind of journey can't be read back. */
  readonly reads?: Reads;
  /** The journey's own code went wrong, so nothing can be concluded. */
  readonly mistake?: string;
  /** It is one of several tests, of which some may only read. */
  readonly isOfSuite?: true;
  /** How long its command took to start, until its first request. */
  readonly leadMs?: number;
  /** Its command has not failed, so its refusals are expected. See `questionsOnSteps`. */
  readonly hasPassed?: boolean;
  /** Its command has failed. Without faults, that may have kept it from the steps that matter. */
  readonly failedExit?: Question;
  /** How its command has failed, if every request has got an answer. */
  readonly failedTest?: string;
  /** About what the user has given, and no trial of it will cover. */
  readonly questions?: readonly Question[];
  /** What its first step that was not ok got. */
  readonly firstError?: string;
  /** The other journeys of its command, if that has several parts. */
  readonly laterParts?: readonly string[];
  /** It has shown where the command's parts begin, and must be made again. */
  readonly isSurvey?: true;
  readonly notice?: string;
  /**
   * Its command waits before its clean-up. This lets it go on, and resolves with the visit as it is once the command
   * has ended. `isAsExpected`: the state was, so a time-out of the test after a long wait is no finding.
   */
  cleanUp?(isAsExpected: boolean): Promise<Visit>;
  /** Is called once the work of a visit without faults is done. */
  onDone?(): void;
  /** Asks once. Absent: nothing but the state judges it. */
  check?(): Promise<CheckOutcome>;
  /** The part of `check` that is about this visit alone, for the end of the exploration. */
  recheck?(): Promise<CheckOutcome>;
}

/** A customer who has come among others. */
export interface Arrival extends Pick<Visit, 'ids' | 'check' | 'mistake'> {
  readonly key: string;
  /** How its program or its code has failed. */
  readonly failure: string | undefined;
  /** A journey in code knows what it was told. */
  readonly steps?: readonly ToldStep[];
  /** What these requests of a command were told. */
  stepsIn?(sent: readonly (TrafficRecord | RequestView)[]): readonly ToldStep[];
  /** Its reads, to be sent again. A command needs to be told which requests were its own. */
  readsIn?(views: readonly RequestView[], sent: readonly (TrafficRecord | RequestView)[]): Reads | undefined;
}

export interface OpenSource {
  readonly stage: Stage;
  /** Failures wait, and requests are no seams. */
  isSparing(): boolean;
  visit(journey: string, customer: Customer): Promise<Visit>;
  /** For a load. The journey must have been visited before. */
  arrive?(journey: string, signal: AbortSignal): Promise<Arrival>;
}

export interface JourneySource {
  readonly journeys: readonly string[];
  /** The journeys are its tests. `mayBeWhole`: nothing names one, so the journey `name` may take their place. */
  readonly suite?: { readonly name: string; readonly mayBeWhole: boolean };
  /** They are tests, of which one may stand for another. */
  readonly areTests?: boolean;
  /** Those that the accept file or the file of known findings speaks of. */
  readonly ruled?: readonly string[];
  /** Other shards have the other tests, so all trials of these are this one's. */
  readonly isOfShard?: boolean;
  /** Its checks look at all that has happened, so one that has failed would fail in every later trial. */
  readonly checksEverything: boolean;
  /** What the user must know of how the journeys were found. */
  readonly notices?: readonly string[];
  /** Is called for each instance of the system, once that is ready. */
  open(run: Run, deployment: Deployment): Promise<OpenSource>;
}
