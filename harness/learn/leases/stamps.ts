/** The times in a store that may be leases, and the same times some hours earlier. */
import { type ExpiringKey, hourMs, type Row, type RowToAge, timeIn } from '../../system/index.ts';
import { leavesOf } from '../effects/index.ts';

export interface Stamp extends RowToAge {
  /** Since 1970. */
  readonly ms: number;
  /** The key and the values of its row. */
  readonly words: readonly string[];
}

/**
 * More than the longest default that we know, which is four hours. Less than a day, for which keys of requests last.
 */
const ageMs = 6 * hourMs;
/** A time without a zone can be 14 hours off. */
const zoneMs = 15 * hourMs;

export function stampsIn(table: string, key: string, row: Row, nowMs: number): readonly Stamp[] {
  const leaves = leavesOf(row, '', 0);
  const words = [key, ...leaves.map(([, value]) => String(value))];
  return leaves.flatMap(([column, from]): Stamp | [] => {
    if (typeof from !== 'string' && typeof from !== 'number') return [];
    const time = agedText(from, nowMs) ?? agedEpoch(from, nowMs);
    return time === undefined ? [] : { table, key, words, ms: time.ms, cell: { column, from, to: time.to } };
  });
}

export const stampOfKey = ({ table, key, value, endsMs }: ExpiringKey, nowMs: number): Stamp | [] =>
  endsMs - nowMs > ageMs ? [] : { table, key, words: [key, value], ms: endsMs, isLock: true };

type Aged = { readonly ms: number; readonly to: string | number } | undefined;

function agedText(value: string | number, nowMs: number): Aged {
  const time = timeIn(value);
  if (time === undefined || time.form === 'date') return undefined;
  if (Math.abs(time.ms - nowMs) > (time.form === 'zoned' ? ageMs : zoneMs)) return undefined;
  // The fraction and the zone stay as they are written.
  const to = String(value).replace(/(\d{4}-\d\d-\d\d)([T ])(\d\d:\d\d)/, (_, date, between, clock) =>
    new Date(Date.parse(`${date}T${clock}Z`) - ageMs).toISOString().slice(0, 16).replace('T', between),
  );
  return { ms: time.ms, to };
}

/** In seconds, milliseconds, microseconds or nanoseconds. Snapshots have the last two as text. */
function agedEpoch(value: string | number, nowMs: number): Aged {
  if (typeof value === 'string' && !/^\d{10,19}$/.test(value)) return undefined;
  const perMs = [1e-3, 1, 1e3, 1e6].find((unit) => Math.abs(Number(value) / unit - nowMs) < ageMs);
  if (perMs === undefined) return undefined;
  const step = Math.round(ageMs * perMs);
  return {
    ms: Number(value) / perMs,
    to: typeof value === 'number' ? value - step : String(BigInt(value) - BigInt(step)),
  };
}

/** Such as `jobs.locked_at`, or `redis/lock:*` for a key that expires. */
export const nameOfStamp = ({ table, cell }: Stamp): string => (cell ? `${table}.${cell.column}` : table);
