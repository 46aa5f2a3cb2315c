/**
 * Tells whether the fast path may take the lines as the order of the events. It may where `orderEvents` would keep that
 * order, let no two events of clients be concurrent, and give no warning.
 */

import { type EventColumns, OTHER } from '../../../history/columns/event-columns.ts';
import { NEMESIS } from '../../../history/operation.ts';
import type { OrderSource } from '../../order.ts';
import type { RawOperation } from '../../raw-operation.ts';
import { areNanoseconds } from '../../times.ts';

/** `undefined`: `readingOf` has to find the order. It also finds mistakes, and gives warnings. */
export function fastPathOrder({ length, types, indexes, times, others }: EventColumns): OrderSource | undefined {
  for (const { raw } of others.values()) if (!isSimpleNemesis(raw)) return undefined;
  const fieldOf = (column: Float64Array, name: 'index' | 'time', at: number): number =>
    types[at] === OTHER ? ((others.get(at)?.raw[name] as number | undefined) ?? Number.NaN) : (column[at] as number);
  const hasIndexes = !Number.isNaN(fieldOf(indexes, 'index', 0));
  const hasTimes = !Number.isNaN(fieldOf(times, 'time', 0));
  let previousIndex = Number.NEGATIVE_INFINITY;
  let [first, last] = [Number.NaN, Number.NEGATIVE_INFINITY];
  let clientEvents = 0;
  for (let at = 0; at < length; at++) {
    const index = fieldOf(indexes, 'index', at);
    const time = fieldOf(times, 'time', at);
    if (Number.isNaN(index) === hasIndexes || Number.isNaN(time) === hasTimes || index <= previousIndex)
      return undefined;
    previousIndex = index;
    if (types[at] === OTHER) continue;
    // The index decides between equal times. Without one, such events are concurrent, which columns can't express.
    if (time < last || (time === last && !hasIndexes)) return undefined;
    last = time;
    if (clientEvents++ === 0) first = time;
  }
  // If all times are equal, the user gets a warning.
  if (clientEvents < 2 || first === last) return undefined;
  if (hasTimes && !areNanoseconds({ first, last, hasFractions: false })) return undefined;
  return hasIndexes ? 'index' : hasTimes ? 'times' : 'lines';
}

/** The nemesis may use another clock, so only the order of its lines matters. */
function isSimpleNemesis({ process, index, time, timeUnit }: RawOperation): boolean {
  return (
    process === NEMESIS &&
    timeUnit === undefined &&
    (index === undefined || Number.isSafeInteger(index)) &&
    (time === undefined || Number.isSafeInteger(time))
  );
}
