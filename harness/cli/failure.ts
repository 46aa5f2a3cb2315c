/** Turns the error that ended a command into a message and an exit code. */

import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { describeUsageError, exitCodes, UsageError } from '../config/index.ts';
import { machineTrouble } from './machine-trouble.ts';

export interface Failure {
  readonly text: string;
  readonly exitCode: number;
}

export interface FailureContext {
  readonly verbose: boolean;
  /** Directory of the run that failed, with its evidence. `undefined` if the run had no directory yet. */
  readonly runDirectory: string | undefined;
}

export function describeFailure(error: unknown, context: FailureContext): Failure {
  if (error instanceof UsageError) return { text: describeUsageError(error), exitCode: exitCodes.usage.code };
  const trouble = machineTrouble(error);
  // A driver reports a log that it can't store as a failure of its engine or host.
  if (error instanceof InfrastructureError && !trouble?.isOfSpace) {
    const lines = [
      `harness: ${error.message}`,
      ...evidenceLine(context),
      ...(error.advice === undefined ? [] : [`  try       ${error.advice}`]),
    ];
    return { text: `${lines.join('\n')}\n`, exitCode: exitCodes[error.failure].code };
  }
  if (trouble !== undefined) {
    const lines = [
      `harness: ${trouble.happened}: ${trouble.detail}`,
      ...evidenceLine(context),
      ...nodesLine(context),
      `  try       ${trouble.advice}`,
    ];
    return { text: `${lines.join('\n')}\n`, exitCode: exitCodes.machine.code };
  }
  return { text: describeBug(error, context), exitCode: exitCodes.internal.code };
}

function describeBug(error: unknown, context: FailureContext): string {
  const lines = [
    `harness: a bug in the harness: ${error instanceof Error ? error.message : String(error)}`,
    ...evidenceLine(context),
    ...nodesLine(context),
  ];
  if (!context.verbose)
    lines.push('  try       again with SEAMPROOF_VERBOSE=1, to get a stack trace for the bug report');
  else if (error instanceof Error && error.stack !== undefined) lines.push(error.stack);
  return `${lines.join('\n')}\n`;
}

function nodesLine({ runDirectory }: FailureContext): readonly string[] {
  return runDirectory === undefined ? [] : ['  nodes     if any are still running, end them with: harness recover'];
}

function evidenceLine({ runDirectory }: FailureContext): readonly string[] {
  return runDirectory === undefined ? [] : [`  evidence  ${runDirectory}`];
}
