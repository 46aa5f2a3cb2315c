/** Finds reasons in a file why a violation in its operations may be none. */
import type { LinearizabilityResult } from '../../../checkers/index.ts';
import type { HistoryReading } from '../../../core/formats/index.ts';
import type { Operation } from '../../../core/history/index.ts';
import type { CheckSettings } from './settings.ts';

export const mayHaveDoubts = (reading: HistoryReading, settings: CheckSettings): boolean =>
  reading.lacksOperation === true || mayBeDrained(reading, settings);

export function undecided({ examined }: LinearizabilityResult, message: string): LinearizabilityResult {
  return { verdict: 'unknown', summary: message, examined, reason: { kind: 'vacuous', message } };
}

/** `operations`: those that were judged. */
export function unlessInDoubt(
  result: LinearizabilityResult,
  operations: readonly Operation[],
  reading: HistoryReading,
  settings: CheckSettings,
): LinearizabilityResult {
  if (result.verdict !== 'invalid') return result;
  if (mayBeDrained(reading, settings))
    return undecided(
      result,
      `Undecided: the drain on line ${reading.openDrainLine ?? '?'} has no known outcome, and may have taken values that --initial names.`,
    );
  if (reading.lacksOperation === true && returnsUnwritten(result, operations))
    return undecided(
      result,
      'Undecided: a result has a value that no other line wrote, and that line may have written it.',
    );
  return result;
}

/**
 * A value from the start of the history can have come out in a drain whose outcome is unknown. Only the enqueued values
 * count as drained.
 */
function mayBeDrained({ openDrainLine }: HistoryReading, { initial }: CheckSettings): boolean {
  return openDrainLine !== undefined && Array.isArray(initial) && initial.length > 0;
}

function returnsUnwritten({ firstImpossible }: LinearizabilityResult, operations: readonly Operation[]): boolean {
  const written = new Set(operations.flatMap(({ type, value }) => (type === 'invoke' ? scalarsIn(value) : [])));
  const completion = operations.find(({ index }) => index === firstImpossible?.completion);
  return completion === undefined || scalarsIn(completion.value).some((value) => !written.has(value));
}

function scalarsIn(value: unknown): readonly unknown[] {
  if (value === null || value === undefined) return [];
  return typeof value === 'object' ? Object.values(value).flatMap(scalarsIn) : [value];
}
