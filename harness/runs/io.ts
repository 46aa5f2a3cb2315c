/** How a run communicates with the command that started it. Results go to `stdout`, progress and logs to `stderr`. */

import type { Operation } from '../../core/history/index.ts';
import type { Secrets } from '../../core/secrets/index.ts';

/** Shows the user what the run is doing. */
export interface RunObserver {
  /** `describe`: the parts of the progress line during this phase, in place of the operations. */
  phase(name: string, describe?: () => readonly string[]): void;
  note(text: string): void;
  /** Passes the operations and faults that the live progress line counts. */
  watch(sources: { readonly operations: readonly Operation[]; readonly activeFaults: ReadonlySet<string> }): void;
  /** Called with 0 when something begins to look for violations during the load, and again when it finds one. */
  violationsSoFar(count: number): void;
  stop(): void;
}

export interface ObserverSettings {
  readonly quiet: boolean;
  readonly verbose: boolean;
  /** How long the load lasts. */
  readonly timeMs: number;
  /** A plan of faults decides that instead. */
  readonly isTimeOpen?: true;
  /** It has no operations to count. */
  readonly isExploration?: true;
}

export interface RunIo {
  /**
   * Writes the text. The caller adds line breaks, and needn't escape anything: what a terminal or a CI system would act
   * on is shown as text, except for the colours of a `painter`.
   */
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** `stderr` is a terminal on which a progress line can be redrawn. Never true in CI. */
  readonly isTty: boolean;
  /** Text can contain ANSI colours. `NO_COLOR`, `FORCE_COLOR` and `TERM=dumb` are already taken into account. */
  readonly colour: boolean;
  /**
   * Aborted on SIGINT and SIGTERM. Its reason is an `Interrupted` (harness/cli/interruption.ts), or the error that ends
   * the harness.
   */
  readonly signal: AbortSignal;
  /**
   * Called as soon as the run's directory exists. If the run breaks off later, the error message can name this
   * directory.
   */
  readonly announceRunDirectory: (directory: string) => void;
  /** Called before a run prints anything. From then on, `stdout` and `stderr` mask its secrets too. */
  readonly maskWith?: (secrets: Secrets) => void;
  /** Will a corrected command follow this error? Then that one reports, and not this run. */
  readonly restartsAfter?: (error: unknown) => Promise<boolean>;
  /** Called once for each run. */
  readonly observe: (settings: ObserverSettings, nowNs: () => number) => RunObserver;
}
