/** Judges a history whose lines and times contradict each other under both orders, because either may be the true one. */
import type { LinearizabilityResult } from '../../checkers/index.ts';
import type { EventList, HistoryReading } from '../../core/formats/index.ts';
import type { Verdict } from '../../core/history/index.ts';
import type { GivenOrder } from './settings.ts';

interface JudgedOrder {
  readonly events: EventList;
  readonly result: LinearizabilityResult;
}

/** `judge` gets the milliseconds that are left of the time limit. */
export async function judgeOrders<J extends JudgedOrder>(
  reading: Pick<HistoryReading, 'operations' | 'lines' | 'order' | 'byTimes'>,
  { order, timeMs }: { readonly order?: GivenOrder; readonly timeMs: number },
  judge: (events: EventList, timeMs: number) => Promise<J>,
): Promise<J | JudgedOrder> {
  const { byTimes } = reading;
  if (byTimes === undefined || order === 'recorded') return judge(reading, timeMs);
  if (order === 'times') return judge(byTimes, timeMs);
  const startedAt = performance.now();
  const recorded = await judge(reading, timeMs);
  if (recorded.result.verdict === 'unknown') return recorded;
  const timed = await judge(byTimes, Math.max(1, timeMs - (performance.now() - startedAt)));
  if (timed.result.verdict === recorded.result.verdict) return recorded;
  if (timed.result.verdict === 'unknown') return timed;
  const message = differingOrdersWords(reading, recorded.result.verdict, timed.result.verdict);
  return {
    events: recorded.events,
    result: { verdict: 'unknown', summary: message, examined: recorded.result.examined, reason: { kind: 'vacuous', message } },
  };
}

export function differingOrdersWords(
  { order, byTimes }: Pick<HistoryReading, 'order' | 'byTimes'>,
  recorded: Verdict,
  timed: Verdict,
): string {
  const by = order === 'index' ? 'index' : 'order of the lines';
  const areEqual = byTimes?.operations[0]?.time === byTimes?.operations.at(-1)?.time;
  return (
    `Undecided: ${areEqual ? 'all times are equal' : 'times go backwards'}, and the history is ${recorded} by the ${by}, but ${timed} by the times. ` +
    'Choose with --order recorded or --order times.'
  );
}
