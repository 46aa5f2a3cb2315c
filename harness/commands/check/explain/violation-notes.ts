/** Notes for a violation whose explanation would mislead without them. */
import type { HistoryReading } from '../../../../core/formats/index.ts';
import { NEMESIS, type Operation, shortText } from '../../../../core/history/index.ts';
import type { ModelOutcome } from '../model.ts';
import type { CheckSettings, Partitioning } from '../settings.ts';

export function violationNotes(
  judged: ModelOutcome,
  reading: Pick<HistoryReading, 'drainLines'>,
  settings: CheckSettings,
  partition: Partitioning,
): readonly string[] {
  if (judged.result.verdict !== 'invalid') return [];
  const isChosen = partition !== 'key' || settings.partition !== undefined;
  return [
    ...aboutDrain(judged, reading.drainLines ?? []),
    ...(isChosen || !hasOnlyPairs(judged.events.operations) ? [] : [maybeKeys]),
  ];
}

const maybeKeys =
  'All values are pairs, and they were judged as values of one object. If they are pairs [key value], use --partition tuple.';

const hasOnlyPairs = (operations: readonly Operation[]): boolean =>
  operations.some(({ f, type, value }) => f !== 'cas' && type === 'invoke' && value !== null) &&
  operations.every(
    ({ process, type, key, value }) =>
      process === NEMESIS ||
      (key === undefined && (value === null || type !== 'invoke' || (Array.isArray(value) && value.length === 2))),
  );

const mostShown = 5;

/** The explanation blames a dequeue that the file doesn't have. */
function aboutDrain(
  { events: { operations, lines }, result }: ModelOutcome,
  drainLines: readonly number[],
): readonly string[] {
  if (drainLines.length === 0) return [];
  const invokedAt = operations.findIndex(({ index }) => index === result.firstImpossible?.invocation);
  const line = lines[invokedAt];
  if (line === undefined || !drainLines.includes(line)) return [];
  const meaning = `The drain on line ${line} counts as one dequeue for each value that it returned, and one that found the queue empty.`;
  if (operations.find(({ index }) => index === result.firstImpossible?.completion)?.value !== null) return [meaning];
  const { values, unanswered } = neverOut(operations, invokedAt);
  const shown = `${values
    .slice(0, mostShown)
    .map((name) => shortText(name))
    .join(', ')}${values.length > mostShown ? `, and ${values.length - mostShown} more` : ''}`;
  if (values.length <= unanswered) return [`${meaning} But the queue was not empty: the drain left a value behind.`];
  const lost =
    unanswered === 0 ? 'These values are lost' : `At least ${values.length - unanswered} of these values are lost`;
  return [`${meaning} ${lost}, because they were enqueued before it and never came out: ${shown}.`];
}

/**
 * The values, as JSON, that were certainly enqueued before the drain began and that no dequeue returned. `unanswered`:
 * how many dequeues may have taken a value without saying so.
 */
function neverOut(
  operations: readonly Operation[],
  drainAt: number,
): { readonly values: readonly string[]; readonly unanswered: number } {
  const { key, time } = operations[drainAt] as Operation;
  const open = new Map<Operation['process'], Operation>();
  const balance = new Map<string, number>();
  const count = (value: unknown, by: number): void => {
    const name = JSON.stringify(value);
    balance.set(name, (balance.get(name) ?? 0) + by);
  };
  for (const operation of operations) {
    const { process, type, f, value } = operation;
    const invocation = open.get(process);
    if (type === 'invoke' && operation.key === key) open.set(process, operation);
    if (invocation === undefined || (type !== 'ok' && type !== 'fail')) continue;
    open.delete(process);
    if (type === 'ok' && f === 'dequeue') count(value, -1);
    else if (type === 'ok' && operation.time < time) count(invocation.value ?? value, 1);
  }
  return {
    values: [...balance].flatMap(([name, missing]) => Array.from({ length: Math.max(0, missing) }, () => name)),
    unanswered: [...open.values()].filter(({ f }) => f === 'dequeue').length,
  };
}
