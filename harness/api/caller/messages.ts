/**
 * What a test's process asks of the harness, which runs in a process of its own. There, fake timers and breakpoints
 * can't stall the proxies, and nodes can get networks of their own.
 */
import type { EdgeName } from '../../../core/contracts/links.ts';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import type { StepOutcome } from '../../../core/evidence/steps.ts';
import type { CheckResult, Verdict } from '../../../core/history/index.ts';
import type { NamedRequest } from '../../../nemesis/aimed/by-name.ts';
import type { Failure } from '../../../nemesis/aimed/index.ts';
import type { UserConfig } from '../../config/index.ts';
import type { JourneyOutline, StoreQuery, Surroundings } from '../../workloads/index.ts';

/** What `harness test --json` prints. */
export interface RunReport {
  readonly verdict: Verdict;
  readonly summary: string;
  readonly exitCode: number;
  readonly checkers: Readonly<Record<string, CheckResult>>;
  readonly seed: number;
  readonly runDirectory: string;
  readonly replayCommand: string;
  readonly remarks: readonly string[];
}

export interface Started {
  readonly surroundings: Surroundings;
  readonly clientRole: string;
  readonly runDirectory: string;
}

/** The process must be started again behind this command, to have networks of its own. */
export interface Elsewhere {
  readonly entrance: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** Why a test fails. */
export interface Problem {
  readonly verdict: Exclude<Verdict, 'valid'>;
  readonly text: string;
}

export interface Judged {
  readonly problem: Problem | undefined;
}

export interface Launcher {
  /** `flags`: those that are no settings. */
  run(settings: UserConfig, flags: object): Promise<RunReport | Elsewhere>;
  explore(settings: UserConfig, flags: object): Promise<RunReport | Elsewhere>;
  /** `again`: the command that repeats the tests. */
  start(settings: UserConfig, again: string): Promise<Started | Elsewhere>;
  stop(): Promise<Judged>;
}

/** Why the runner has failed a test. */
export interface RunnerFailure {
  readonly message: string;
  /** It ran out of time, or was cancelled. That shows nothing of the system. */
  readonly isCutOff: boolean;
}

export interface RaceOrder {
  readonly only?: string | undefined;
  readonly budgetMs?: number | undefined;
  readonly acceptFile?: string | undefined;
}

export interface Tests {
  /** Returns the id of the fault. */
  aim(request: NamedRequest, failure: Failure): string;
  closeIdle(link: EdgeName): Promise<Judged>;
  restartRole(role: string): Promise<Judged>;
  reached(id: string): Promise<Judged>;
  heal(id: string): Promise<Judged>;
  performAlone(outline: JourneyOutline): Promise<Judged & { key: string; ok: boolean; steps: readonly StepOutcome[] }>;
  exploreRaces(outline: JourneyOutline, order: RaceOrder): Promise<Judged & { schedules: readonly string[] }>;
  settled(): Promise<Judged>;
  queryOfTest(query: StoreQuery): Promise<unknown>;
  /** Since the test began. */
  calls(): readonly StandInCall[];
  /** A test that fails gets a report. */
  endTest(failure: RunnerFailure | undefined): Promise<Judged & { readonly report: string | undefined }>;
}
