import { exitCodes } from '../config/index.ts';
import { Interrupted } from './interruption.ts';

/**
 * Returns the exit code after one or more runs. After an interruption that is 130 or 143, because the verdict is
 * incomplete. But a failed clean-up and a bug in the harness are more serious than the interruption, and keep their
 * exit codes.
 */
export function exitCodeAfter(exitCode: number, signal: AbortSignal): number {
  const reason: unknown = signal.reason;
  const isMoreSerious = exitCode === exitCodes.leftovers.code || exitCode === exitCodes.internal.code;
  return reason instanceof Interrupted && !isMoreSerious ? reason.exitCode : exitCode;
}
