/**
 * Keeps the other meanings of completions whose outcome the reader could only guess. No list of words is complete, so a
 * guess must not decide a verdict.
 */
import type { Operation } from '../../history/operation.ts';
import { HistoryFormatError } from '../raw-operation.ts';

export type Ending = Pick<Operation, 'type' | 'value'>;

/** A completion whose outcome was guessed. */
export interface Guess {
  readonly line: number;
  readonly f: string;
  /** What the guess rests on, such as `the result "busy"`. */
  readonly sign: string;
  /** The question is not whether the operation succeeded, but whether that field is its result. */
  readonly isAboutResult?: true;
  /** The question is whether a read failed, or found nothing. */
  readonly isAboutMissingKey?: true;
  /** The value that a read found if the guess is wrong. */
  readonly found?: unknown;
}

export interface Guesses<Reading> {
  readonly completions: readonly Guess[];
  /** The history in which these guesses are wrong. A verdict has to hold for it too. */
  readonly atFaceValue?: Reading;
  /**
   * The history in which these operations claim least. Some guesses may be right and others wrong, so a violation has
   * to show in it too.
   */
  readonly cautious?: Reading;
}

export interface OtherEndings {
  readonly guess: Guess;
  readonly position: number;
  readonly atFaceValue: Ending;
  readonly cautious: Ending;
}

/** `operations`: as guessed, in the order of the file. `arrange` makes a history of such a list. */
export function guessesOf<Reading>(
  endings: readonly OtherEndings[],
  operations: readonly Operation[],
  arrange: (operations: readonly Operation[]) => Reading,
): Guesses<Reading> {
  const reading = (name: 'atFaceValue' | 'cautious'): Partial<Guesses<Reading>> => {
    const differing = endings.filter(({ position, [name]: { type, value } }) => {
      const guessed = operations[position] as Operation;
      return type !== guessed.type || (type === 'ok' && value !== guessed.value);
    });
    if (differing.length === 0) return {};
    const changed = [...operations];
    for (const { position, [name]: ending } of differing)
      changed[position] = { ...(operations[position] as Operation), ...ending };
    try {
      return { [name]: arrange(changed) };
    } catch (error) {
      // The recorder can't have meant a reading in which the file is no history.
      if (error instanceof HistoryFormatError) return {};
      throw error;
    }
  };
  const completions = endings.map(({ guess }) => guess).sort((a, b) => a.line - b.line);
  return { completions, ...reading('atFaceValue'), ...reading('cautious') };
}
