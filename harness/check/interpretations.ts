/** Judges a history under each of its readings, if the reader had to guess what some results or flags mean. */
import { type Guess, HistoryFormatError, type HistoryReading } from '../../core/formats/index.ts';
import type { Verdict } from '../../core/history/index.ts';
import type { CheckSettings } from './settings.ts';

export interface ReadingVerdict {
  readonly verdict: Verdict;
  /** The check reached a limit. That says nothing about the guesses. */
  readonly isCutShort?: boolean;
  /** The file is no proper history in this reading. */
  readonly isMalformed?: boolean;
  /** The line of the impossible result. */
  readonly line?: number | undefined;
}

/** `doubt`: the readings differ, so the verdict is unknown. It says why. */
export async function judgeReadings<J extends ReadingVerdict>(
  reading: HistoryReading,
  judge: (reading: HistoryReading) => Promise<J>,
): Promise<{ readonly judged: J; readonly doubt?: string }> {
  const judged = await judge(reading);
  const { guesses } = reading;
  // Without its guessed operations, a history may have nothing to judge. So `unknown` may depend on a guess, too.
  if (guesses === undefined || judged.isCutShort === true || judged.isMalformed === true) return { judged };
  for (const other of [guesses.atFaceValue, judged.verdict === 'invalid' ? guesses.cautious : undefined]) {
    const again = other && (await judge(readAs(reading, other)).catch(unlessMalformed));
    if (again === undefined || again.isMalformed === true || again.verdict === judged.verdict) continue;
    if (again.isCutShort === true) return { judged: again };
    return { judged, doubt: doubtWords(guesses.completions, judged.line ?? again.line) };
  }
  return { judged };
}

/** A drain that is open in one reading may have ended in another. */
function readAs({ guesses: _, openDrainLine: __, ...common }: HistoryReading, other: Partial<HistoryReading>): HistoryReading {
  return { ...common, ...other, warnings: common.warnings };
}

/** The recorder can't have meant a reading in which the file is no history. */
function unlessMalformed(error: unknown): undefined {
  if (error instanceof HistoryFormatError) return undefined;
  throw error;
}

/** Names the last guess before the impossible result, because that one most likely caused it. */
function doubtWords(guesses: readonly Guess[], impossibleLine = 0): string {
  const { line, f, sign, found, isAboutResult, isAboutMissingKey } =
    guesses.findLast((guess) => guess.line <= impossibleLine) ?? (guesses[0] as Guess);
  if (isAboutResult)
    return `Undecided: ${sign} on line ${line} may or may not be the result of the ${f}. If it is, rename it to "result". If not, remove it.`;
  if (isAboutMissingKey)
    return (
      `Undecided: ${sign} on line ${line} may mean that the ${f} failed, or that it found nothing. The verdict depends on that. ` +
      'If it failed, record the type fail or info. If it found nothing, record the type ok and the value null, and remove that field.'
    );
  const others = guesses.length - 1;
  return (
    `Undecided: ${sign} on line ${line} may or may not mean that the ${f} succeeded` +
    `${others === 0 ? '' : `, and ${others} more ${others === 1 ? 'entry is' : 'entries are'} unclear`}. The verdict depends on that. ` +
    'If it did not succeed, record the type fail or info. ' +
    `If it did, remove that field${found === undefined ? '' : ', and put what it found in "value"'}.`
  );
}

/** A text that the user names as the initial state is a value. If all guesses are about such texts, none is left. */
export function withKnownValues(reading: HistoryReading, { initial, initialByKey = {} }: CheckSettings): HistoryReading {
  const { guesses } = reading;
  if (guesses === undefined) return reading;
  const known = new Set([initial, ...Object.values(initialByKey)].flat());
  const areValues = guesses.completions.every(({ found }) => typeof found === 'string' && known.has(found));
  return areValues && guesses.atFaceValue !== undefined ? readAs(reading, guesses.atFaceValue) : reading;
}
