/**
 * The messages between the caller's thread and the worker that checks a history. A check is one long computation.
 * Because it has its own thread, the caller can show its progress, stop it, and go on if it runs out of memory.
 */
import type { CheckLimits, LinearizabilityResult } from '../../../checkers/index.ts';
import type { IsolationLevel, IsolationResult } from '../../../checkers/isolation/index.ts';
import type { HistoryFormat, OrderSource } from '../../../core/formats/index.ts';
import type { Entry } from '../../../core/formats/mapped/entries.ts';
import type { MappedEntry } from '../../../core/formats/mapped/operations.ts';
import type { TransactionFormat, TransactionModel } from '../../../core/formats/transactions/index.ts';
import type { CheckResult, Operation } from '../../../core/history/index.ts';
import type { Story } from '../../../reports/index.ts';
import type { UsageProblem } from '../../config/index.ts';
import type { Hint } from './explain/hints.ts';
import type { CheckSettings, Partitioning } from './settings.ts';

export interface CheckerTask {
  readonly kind: 'checker';
  readonly name: string;
  readonly question: string;
  /** The user defined it, so only the caller's thread has its code. */
  readonly isOwn: boolean;
}

export interface TransactionTask {
  readonly kind: 'transactions';
  /** Absent: the operations tell. */
  readonly model?: TransactionModel;
  readonly promised?: IsolationLevel;
}

/** The run of the harness that recorded a history. `isCutOff`: it was killed or is still going. */
export interface RecordingRun {
  readonly workload?: string;
  readonly isCutOff?: true;
}

export interface CheckRequest {
  readonly file: string;
  /** What errors call the file. */
  readonly name: string;
  readonly format?: HistoryFormat;
  /** The user's function turns entries into operations. */
  readonly isMapped: boolean;
  readonly run?: RecordingRun;
  readonly task: { readonly kind: 'model' } | CheckerTask | TransactionTask;
  readonly settings: CheckSettings;
  /** Ends with the verdict, and doesn't look for a counterexample. */
  readonly verdictOnly?: true;
}

interface Timings {
  readonly readMs: number;
  readonly checkMs: number;
}

export interface ModelCheck extends Timings {
  readonly kind: 'model';
  readonly result: LinearizabilityResult;
  readonly notes: readonly string[];
  readonly format: HistoryFormat;
  /** What decided the order of the operations. */
  readonly order?: OrderSource;
  /** How the history was divided into objects: as the user chose, or as its values showed. */
  readonly partition: Partitioning;
  readonly story?: Story;
  /** Other settings under which the invalid history is valid. */
  readonly hint?: Hint;
  /** How many reads returned `null`. */
  readonly nilReads?: number;
  /** The worker was stopped before it said what the history holds. */
  readonly isUnread?: true;
}

export interface CheckerCheck {
  readonly kind: 'checker';
  readonly result: CheckResult;
  readonly notes: readonly string[];
  /** Absent if the worker was stopped. */
  readonly read?: { readonly format: HistoryFormat; readonly order?: OrderSource };
}

export interface TransactionCheck extends Timings {
  readonly kind: 'transactions';
  readonly result: IsolationResult;
  readonly notes: readonly string[];
  readonly format: TransactionFormat;
}

/** A check of transactions whose worker was stopped at a limit. */
export interface StoppedCheck {
  readonly kind: 'stopped';
  readonly result: { readonly verdict: 'unknown'; readonly summary: string };
  readonly notes: readonly string[];
}

export type Check = ModelCheck | CheckerCheck | TransactionCheck | StoppedCheck;

export type Progress =
  /** With 0 characters: the reader is loaded, and begins. */
  | { readonly kind: 'reading'; readonly characters: number }
  | { readonly kind: 'checking'; readonly operations?: number }
  /** The history is invalid. The counterexample still has to be found. */
  | { readonly kind: 'decided'; readonly check: ModelCheck }
  | { readonly kind: 'explaining' }
  /** The counterexample is complete. The check may still look for a hint. */
  | { readonly kind: 'explained'; readonly check: ModelCheck };

/** The user's functions. They can't be sent to another thread, so the worker has the caller run them. */
export interface UserCode {
  map(entries: readonly Entry[]): Promise<readonly MappedEntry[]>;
  check(history: readonly Operation[], limits: CheckLimits): Promise<CheckResult>;
}

/** What the stages see of the caller, in whichever thread they run. */
export interface Caller extends UserCode {
  report(progress: Progress): void;
}

/** The caller answers `map` and `check` with their results. Only one of them is open at a time. */
export type FromWorker =
  | Progress
  | { readonly kind: 'map'; readonly entries: readonly Entry[] }
  | { readonly kind: 'check'; readonly history: readonly Operation[]; readonly limits: CheckLimits }
  | { readonly kind: 'refused'; readonly problem: UsageProblem }
  | { readonly kind: 'done'; readonly check: Check };

/** How often the progress `reading` comes. */
export const reportEveryCharacters = 4_000_000;
