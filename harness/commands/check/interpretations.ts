/**
 * A file can have several interpretations: the reader guessed what some results mean, or its lines and its times give
 * different orders. Any of them may be what happened, so a verdict has to hold under all.
 */
import { type EventList, type Guess, HistoryFormatError, type HistoryReading } from '../../../core/formats/index.ts';
import type { Verdict } from '../../../core/history/index.ts';
import { namingMap } from './map-note.ts';
import type { CheckSettings, GivenOrder } from './settings.ts';

export interface Conclusion {
  readonly verdict: Verdict;
  /** The check reached a limit, which says nothing about the interpretation. */
  readonly isCutShort?: boolean;
  /** The file is no history in this interpretation. */
  readonly isMalformed?: boolean;
  /** The line of the impossible result. */
  readonly line?: number | undefined;
}

/** How to read the outcomes of one kind of check, and how to make one `unknown`. */
export interface Outcomes<Outcome> {
  findingOf(outcome: Outcome): Conclusion;
  undecided(outcome: Outcome, why: string): Outcome;
}

export interface Interpretation<Outcome> {
  /** `undefined`: the recorder can't have meant this. */
  check(): Promise<Outcome | undefined>;
  /** Says why the verdict is unknown if it differs here. `undefined`: this outcome is unknown, and says why itself. */
  doubt(finding: Conclusion): string | undefined;
}

/** Returns `first` only if all other interpretations have its verdict. Otherwise the verdict is unknown. */
export async function underEvery<Outcome>(
  outcomes: Outcomes<Outcome>,
  first: Outcome,
  listOthers: (first: Conclusion) => readonly Interpretation<Outcome>[],
): Promise<Outcome> {
  const found = outcomes.findingOf(first);
  if (found.isCutShort === true || found.isMalformed === true) return first;
  for (const interpretation of listOthers(found)) {
    const other = await interpretation.check();
    if (other === undefined) continue;
    const finding = outcomes.findingOf(other);
    if (finding.verdict === found.verdict) continue;
    const why = finding.isCutShort === true ? undefined : interpretation.doubt(finding);
    return why === undefined ? other : outcomes.undecided(first, why);
  }
  return first;
}

/** Checks each order of each reading of the guesses. `check` gets the operations, and the reading that has them. */
export async function checkInterpretations<Outcome>(
  reading: HistoryReading,
  order: GivenOrder | undefined,
  outcomes: Outcomes<Outcome>,
  check: (events: EventList, reading: HistoryReading) => Promise<Outcome>,
): Promise<Outcome> {
  const checkOrders = async (one: HistoryReading): Promise<Outcome> => {
    const { byTimes } = one;
    if (byTimes === undefined || order === 'recorded') return check(one, one);
    if (order === 'times') return check(byTimes, one);
    return underEvery(outcomes, await check(one, one), ({ verdict: recorded }) => {
      const doubt = ({ verdict }: Conclusion): string | undefined =>
        verdict === 'unknown' ? undefined : orderDoubt(one, recorded, verdict);
      return recorded === 'unknown' ? [] : [{ check: () => check(byTimes, one), doubt }];
    });
  };
  // The recorder can't have meant a reading in which the file is no history.
  const unlessMalformed = async (other: Partial<HistoryReading>): Promise<Outcome | undefined> => {
    try {
      const outcome = await checkOrders(readAs(reading, other));
      return outcomes.findingOf(outcome).isMalformed === true ? undefined : outcome;
    } catch (error) {
      if (error instanceof HistoryFormatError) return undefined;
      throw error;
    }
  };
  const { guesses } = reading;
  if (guesses === undefined) return checkOrders(reading);
  // Without its guessed operations, a history may have nothing to judge. So `unknown` may depend on a guess, too.
  return underEvery(outcomes, await checkOrders(reading), (first) =>
    [guesses.atFaceValue, first.verdict === 'invalid' ? guesses.cautious : undefined]
      .filter((other) => other !== undefined)
      .map((other) => ({
        check: () => unlessMalformed(other),
        doubt: ({ line }) => namingMap(guessDoubt(guesses.completions, first.line ?? line), reading),
      })),
  );
}

/** A drain that is open in one reading may have ended in another. */
function readAs(
  { guesses: _, openDrainLine: __, ...common }: HistoryReading,
  other: Partial<HistoryReading>,
): HistoryReading {
  return { ...common, ...other, warnings: common.warnings };
}

function orderDoubt({ order, byTimes }: HistoryReading, recorded: Verdict, timed: Verdict): string {
  const by = order === 'index' ? 'index' : 'order of the lines';
  const areEqual = byTimes?.operations[0]?.time === byTimes?.operations.at(-1)?.time;
  return (
    `Undecided: ${areEqual ? 'all times are equal' : 'times go backwards'}, and the history is ${recorded} by the ${by}, ` +
    `but ${timed} by the times. Choose with --order recorded or --order times.`
  );
}

/** Names the last guess before the impossible result, because that one most likely caused it. */
function guessDoubt(guesses: readonly Guess[], impossibleLine = 0): string {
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
export function withKnownValues(
  reading: HistoryReading,
  { initial, initialByKey = {} }: CheckSettings,
): HistoryReading {
  const { guesses } = reading;
  if (guesses === undefined) return reading;
  const known = new Set([initial, ...Object.values(initialByKey)].flat());
  const areValues = guesses.completions.every(({ found }) => typeof found === 'string' && known.has(found));
  return areValues && guesses.atFaceValue !== undefined ? readAs(reading, guesses.atFaceValue) : reading;
}
