/** The errors for a file that can't be checked. */
import { modelNamed } from '../../../checkers/index.ts';
import { HistoryFormatError } from '../../../core/formats/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { UsageError } from '../../config/index.ts';
import { modelNames } from './settings.ts';

export const mapAdvice = '--map file.ts, with a function that turns each entry of a JSON or CSV file into an operation';

/** `undefined`: the error is not about the file. */
export function refusalOf(error: unknown, file: string): UsageError | undefined {
  if (error instanceof HistoryFormatError) return malformed(file, error);
  if (!(error instanceof Error && 'code' in error)) return undefined;
  const isAboutFile = 'syscall' in error || String(error.code).startsWith('Z_') || error.code === 'ERR_STRING_TOO_LONG';
  return isAboutFile
    ? new UsageError({ code: 'history-unreadable', happened: `${file} cannot be read: ${error.message}` })
    : undefined;
}

export function malformed(
  file: string,
  { line, problem, expected, got }: HistoryFormatError,
  advice?: string,
): UsageError {
  return new UsageError({
    code: 'history-unreadable',
    happened: `${file}, line ${line}: ${got === undefined ? problem : `got ${got}`}`,
    expected: expected ?? 'a history: every invocation followed by at most one completion of the same process',
    ...defined({ advice }),
  });
}

/** For an operation whose function `f` the model doesn't have. */
export function unknownFunction(
  file: string,
  { line, problem }: HistoryFormatError,
  f: string,
  canMap: boolean,
): UsageError {
  const common = { code: 'history-unreadable', happened: `${file}, line ${line}: ${problem}` } as const;
  // No model fits most transactions, because they append to lists.
  if (f === 'txn') {
    const advice = '--model list-append or --model rw-register, which judge how transactions are isolated';
    return new UsageError({ ...common, expected: 'operations on one object', advice });
  }
  const fitting = modelNames.filter((name) => modelNamed(name)?.functions.includes(f)).map((name) => `--model ${name}`);
  const advice = fitting.length > 0 ? fitting.join(' or ') : canMap ? mapAdvice : undefined;
  return new UsageError({
    ...common,
    expected: 'a history in which the model knows all operations',
    ...defined({ advice }),
  });
}
