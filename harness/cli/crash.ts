/**
 * Handles uncaught exceptions. If the command has started nodes, the run first heals its faults, within a deadline.
 * Further exceptions are printed but don't stop the healing, because paused or disconnected nodes would then stay that
 * way.
 */
import { claimStrayError } from '../system/index.ts';

interface CrashSource {
  on(event: 'uncaughtException', listener: (error: Error) => void): unknown;
  off(event: 'uncaughtException', listener: (error: Error) => void): unknown;
}

export interface CrashOptions {
  readonly source: CrashSource;
  /** Prints the error and returns its exit code. */
  readonly reportError: (error: Error) => number;
  readonly ownsNodes: () => boolean;
  /** Tells the run to heal its faults and end. Called at most once. */
  readonly heal: (error: Error) => void;
  readonly healDeadlineMs: number;
  readonly onHealingTooSlow: () => void;
  readonly exit: (exitCode: number) => void;
}

export interface CrashWatch {
  /** That of the first exception, since later ones usually follow from it. `undefined`: there was none. */
  readonly exitCode: () => number | undefined;
  stop(): void;
}

export function watchForCrashes(options: CrashOptions): CrashWatch {
  let deadline: NodeJS.Timeout | undefined;
  let firstExitCode: number | undefined;
  const handle = (error: Error): void => {
    if (claimStrayError(error)) return;
    const exitCode = options.reportError(error);
    if (!options.ownsNodes()) {
      options.exit(exitCode);
      return;
    }
    if (firstExitCode !== undefined) return;
    firstExitCode = exitCode;
    deadline = setTimeout(() => {
      options.onHealingTooSlow();
      options.exit(exitCode);
    }, options.healDeadlineMs);
    deadline.unref();
    options.heal(error);
  };
  options.source.on('uncaughtException', handle);
  return {
    exitCode: () => firstExitCode,
    stop: () => {
      clearTimeout(deadline);
      options.source.off('uncaughtException', handle);
    },
  };
}
