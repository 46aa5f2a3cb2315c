/**
 * The interface of reporters. A reporter describes a finished run to people or programs. The verdict is final by then:
 * a reporter can't change it.
 */
import type { RunEvidence } from '../core/evidence/index.ts';
import type { RunVerdict } from '../core/history/index.ts';

/** How many operations ended with each outcome. */
export interface OutcomeCounts {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

/** Identifies the run, describes it in figures, and says how to repeat it. */
export interface RunSummary {
  readonly name: string;
  readonly startedAtIso: string;
  readonly durationMs: number;
  readonly seed: number;
  /** The arguments of `harness` as the user typed them: `['test', '--time', '300']`. */
  readonly argv: readonly string[];
  /** One line, ready to paste into a shell. */
  readonly replayCommand: string;
  readonly versions: Readonly<Record<string, string>>;
  readonly runDirectory: string;
  readonly nemeses: readonly string[];
  readonly workload: string;
  /** The name of the system under test. */
  readonly target?: string;
  /** That system in words, with the command if there is one. */
  readonly tested?: string;
  /** The bug that was switched on in the target on purpose, if any. */
  readonly bug?: string;
  readonly stats: {
    /** By the name of the operation (`f`). */
    readonly ops: Readonly<Record<string, OutcomeCounts>>;
    readonly opsPerSecond: number;
    /** Operations that were due but never started, because every client was busy. */
    readonly missed: number;
  };
  /** The run's thresholds. `value` is absent if nothing was measured; that counts as crossed. */
  readonly thresholds: readonly { readonly text: string; readonly value?: number; readonly crossed: boolean }[];
  /** Unplanned events, for example a node that crashed. Each is one sentence without its full stop. */
  readonly remarks: readonly string[];
  /** Those of `remarks` that change no decision. The terminal leaves them to the report. */
  readonly asides?: readonly string[];
  /** The one of `remarks` that names the machine as the likely reason why the run went badly. */
  readonly busyMachine?: string;
  readonly exitCode: number;
}

export interface ReportInput {
  readonly verdict: RunVerdict;
  readonly run: RunSummary;
  readonly evidence: RunEvidence;
  /** Masks the secrets in what a reporter takes from the logs of the nodes. The rest is masked already. */
  readonly mask?: <Data>(data: Data) => Data;
}

/** Where a reporter may write. `stdout` and `stderr` add no line breaks. */
export interface ReportOutput {
  readonly runDirectory: string;
  /** The directory with all runs. Absent: that of this run is `<name>/<time>` inside it. */
  readonly runsDirectory?: string;
  /** Whether text for people may be coloured; see `wantsColour`. */
  readonly colour: boolean;
  /** Print all details, and not only what a person needs first. */
  readonly verbose?: boolean;
  /** The names of all reporters of this run. One can point to what another writes. */
  readonly reporters?: readonly string[];
  stdout(text: string): void;
  stderr(text: string): void;
}

/** A run that ended with an error before it had a verdict, for example because the target didn't start. */
export interface AbortedRun
  extends Pick<
    RunSummary,
    'name' | 'startedAtIso' | 'durationMs' | 'seed' | 'replayCommand' | 'runDirectory' | 'nemeses' | 'workload'
  > {
  /** What happened. May have several lines. */
  readonly error: string;
}

export interface Reporter {
  readonly name: string;
  report(input: ReportInput, out: ReportOutput): Promise<void>;
  /** For reporters that a CI system reads: without their report, it would not show why the job failed. */
  reportAborted?(run: AbortedRun, out: ReportOutput): Promise<void>;
}

/** A reporter in the list of reporters. Its code is loaded only when it is used. */
export interface ReporterEntry {
  readonly name: string;
  /** Says what the reporter writes and where. Shown to users. */
  readonly description: string;
  load(): Promise<Reporter>;
}
