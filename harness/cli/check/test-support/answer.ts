import path from 'node:path';
import { checkHere } from '../../../commands/check/test-support/check-text.ts';
import { describeUsageError, exitCodeForVerdict, exitCodes, UsageError } from '../../../config/index.ts';
import { readCheckOptions } from '../options.ts';
import { describeReport } from '../words.ts';

export interface PrintedCheck {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * The answer of `harness check` with a model, without the time that a process takes. `line`: a file and flags with
 * values.
 */
export async function answerTo(directory: string, line: string): Promise<PrintedCheck> {
  const [file = '', ...flags] = line.trim().split(' --');
  const args = Object.fromEntries(flags.map((flag) => flag.split(' ') as [string, string]));
  try {
    const { options, settings } = readCheckOptions(args);
    const done = await checkHere(path.resolve(directory, file), options);
    if (done.kind !== 'model') throw new Error(`${line} is no check with a model`);
    return {
      code: exitCodeForVerdict(done.result.verdict, { allowUnknown: false }),
      stdout: describeReport({ file, settings, done }, false, false),
      stderr: done.notes.map((note) => `note: ${note}\n`).join(''),
    };
  } catch (error) {
    if (error instanceof UsageError)
      return { code: exitCodes.usage.code, stdout: '', stderr: describeUsageError(error) };
    throw error;
  }
}
