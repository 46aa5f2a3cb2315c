/**
 * Turns times into offsets that are equal in all trials: `+2h`, `+30d`, or `*` for now and the past. An offset that
 * flips would be a false finding, so the units are coarse, and their borders lie far from the intervals that people
 * choose.
 */

import { namesNoTime } from '../../../checkers/effects/index.ts';
import { anyTime, dayMs, hourMs, isStep, liesAhead, minuteMs, type Time, timeIn } from '../../system/index.ts';

/** When the two snapshots were taken, in milliseconds since 1970. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export const yearMs = 366 * dayMs;
const monthDays = 365.25 / 12;
/** A time without a zone may be 10 hours behind UTC, or 13 ahead. */
const dayBeginsMs = 13 * hourMs + 22 * minuteMs;
const hourBeginsMs = 50 * minuteMs;
const epochUnitsMs = [1000, 1, 1e-3, 1e-6];
const ticksMs = [10_000, 15_000, 30_000, minuteMs, 5 * minuteMs];

/** Also of seconds since 1970, or a finer unit, up to `yearsAhead`. */
export function timeOf(value: unknown, column: string, { fromMs }: Period, yearsAhead = 1): Time | undefined {
  const ms = epochUnitsMs
    .map((unitMs) => Number(value) * unitMs)
    .find((one) => one > fromMs - yearMs && one < fromMs + yearsAhead * (yearMs + dayMs));
  return ms === undefined || namesNoTime(column) ? timeIn(value) : { ms, form: 'zoned' };
}

/**
 * The length of a period, if this is the number of the present one since 1970, as one-time passwords and rate limiters
 * keep it. Only a few numbers above a million fit at any moment, so a quantity is hardly ever taken for one.
 */
export function tickMsOf(value: unknown, column: string, { fromMs, toMs }: Period): number | undefined {
  const count = Number(value);
  if (!Number.isInteger(count)) return undefined;
  const tickMs = ticksMs.find((ms) => count > fromMs / ms - 2 && count < toMs / ms + 2);
  return tickMs === undefined || namesNoTime(column) ? undefined : tickMs;
}

/** How far a time that lay ahead was moved, as when a subscription is extended. */
export function stepBetween(was: unknown, is: unknown, column: string, period: Period): string | undefined {
  // Each trial may add a month to the same row.
  const [old, now] = [was, is].map((value) => timeOf(value, column, period, 200));
  if (old === undefined || now === undefined || !liesAhead(old, period.toMs)) return undefined;
  // An application that counts in seconds drops the fractions of the old value.
  if (![old.ms, old.ms - (old.ms % 1000)].some((from) => isStep(now.ms - from))) return undefined;
  const sign = now.ms > old.ms ? '+' : '-';
  const minutes = Math.round(Math.abs(now.ms - old.ms) / minuteMs);
  // With summer time, a day may have 23 hours.
  if (minutes >= 23 * 60) return sign + inDays(Math.round(minutes / (24 * 60)));
  return sign + (minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`);
}

/** Also in the second before, as 23:59:59 is the end of a day. */
export const isMultipleOf = (unitMs: number, ms: number): boolean => (ms + 1000) % unitMs <= 1000;

/** From now. */
export function offsetOf({ ms, form }: Time, { fromMs, toMs }: Period): string {
  // Midnight or a booked hour comes nearer from trial to trial, but not to the start of the harness.
  const isByCalendar = isMultipleOf(15 * minuteMs, ms);
  const aheadMs = ms - (isByCalendar ? Math.min(performance.timeOrigin, fromMs) : fromMs);
  const days =
    form === 'date' ? ms / dayMs - Math.floor(fromMs / dayMs) : Math.floor((aheadMs - dayBeginsMs) / dayMs) + 1;
  const hours = Math.floor((aheadMs - hourBeginsMs) / hourMs) + 1;
  // The year 9999 means never. In the east, today is already tomorrow's date.
  if (ms <= toMs + minuteMs || aheadMs > 50 * yearMs || (form === 'date' && days < 2)) return anyTime;
  if (form === 'zoned' && hours < 23) return hours < 1 ? anyTime : `+${hours}h`;
  return days < 1 ? anyTime : `+${inDays(days)}`;
}

/**
 * Has a time only kept its distance from the clock, like `updated_at` or a sliding expiry? That is no change: in whole
 * seconds, it would show only in some trials.
 */
export function hasSlid(was: Time, is: Time, period: Period): boolean {
  const old = offsetOf(was, period);
  const now = offsetOf(is, period);
  const movedMs = is.ms - was.ms;
  return (
    old === now || (liesAhead(was, period.toMs) && movedMs >= 0 && movedMs <= period.toMs - performance.timeOrigin)
  );
}

/** Every month counts as 30 days and every year as 365, or the same step would differ from one trial to the next. */
function inDays(days: number): string {
  const months = Math.round(days / monthDays);
  if (months === 0 || Math.abs(days - months * monthDays) > 2.5) return `${days}d`;
  return `${months % 12 === 0 ? (months / 12) * 365 : months * 30}d`;
}
