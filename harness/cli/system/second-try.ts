/** Decides what follows a failed start: the corrected command if there is only one answer, or else advice. */
import { UsageError } from '../../config/index.ts';
import { type Correction, correctionIn } from '../../system/index.ts';
import type { Restart } from '../run-again.ts';
import { corrected, describeNextCommand, labelled } from './next-command.ts';
import { lineOf, type TypedCommand, typedCommandOf, wordsOf } from './typed-command.ts';

/** Passes `Earlier` to the corrected command. */
const earlierVariable = 'SEAMPROOF_CORRECTED';
const restartsMax = 4;

interface Earlier {
  readonly corrections: readonly Correction[];
  readonly variables: TypedCommand['variables'];
}

export interface SecondTry {
  /** With `restart`, it is printed in place of the error. Otherwise after it. */
  readonly text: string;
  readonly restart?: Restart;
}

/** `words`: those after `harness`, of a command without a target file. */
export function secondTryAfter(
  error: unknown,
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  directory: string,
): SecondTry {
  const isNotFound = error instanceof UsageError && error.problem.code === 'target-file-not-found';
  const correction: Correction | undefined = isNotFound ? { lacks: 'commands' } : correctionIn(error);
  const { corrections = [], variables = {} } = JSON.parse(environment[earlierVariable] ?? '{}') as Partial<Earlier>;
  const command = typedCommandOf(words, variables);
  if (correction === undefined || command === undefined) return { text: '' };
  // An application that ignores PORT would be moved back and forth between its own port and that of the test.
  const hasFailedBefore = corrections.some(
    ({ role, variables: tried = {} }) =>
      role === correction.role &&
      Object.entries(correction.variables ?? {}).some(([name, value]) =>
        name === 'PORT' ? name in tried : tried[name] === value,
      ),
  );
  if (hasFailedBefore) return { text: labelled('tried', [lineOf(command)]) };
  if (!correction.isSure || corrections.length >= restartsMax) {
    const text = describeNextCommand(command, correction, directory);
    return { text: text || labelled('tried', corrections.length > 0 ? [lineOf(command)] : []) };
  }
  const next = corrected(command, correction);
  const earlier: Earlier = { corrections: [...corrections, correction], variables: next.variables };
  return {
    text: `note: ${(error as Error).message}\nrestarting as: ${lineOf(next)}\n\n`,
    restart: { words: wordsOf(next), environment: { ...next.variables, [earlierVariable]: JSON.stringify(earlier) } },
  };
}
