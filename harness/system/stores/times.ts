/** Dates and times in rows. */

export interface Time {
  /** Since 1970. Without a zone, as if it were UTC. */
  readonly ms: number;
  readonly form: 'zoned' | 'zoneless' | 'date';
}

/** Stands for a time of which nothing is compared: now, the past, or a time of day. */
export const anyTime = '*';

export const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const stepMs = 5 * minuteMs;

const iso = /^@?(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/;

/** The value of a column whose type is a time, such as `@2031-05-01 12:00:00+00`. The mark tells it from text. */
export const typedTime = (text: string): string => (iso.test(text) ? `@${text}` : anyTime);

export const isTypedTime = (value: unknown): boolean =>
  typeof value === 'string' && value.startsWith('@') && iso.test(value);

export const withoutType = (value: string | number): string => String(value).replace(/^@/, '');

/** Of a typed time, or of text in the form of ISO 8601. */
export function timeIn(value: unknown): Time | undefined {
  const [, date, clock, zone] = (typeof value === 'string' && iso.exec(value)) || [];
  if (date === undefined) return undefined;
  const [, hours = '+00', minutes = '00'] = /^([+-]\d\d):?(\d\d)?/.exec(zone ?? '') ?? [];
  const ms = Date.parse(`${date}T${clock ?? '00:00'}${hours}:${minutes}`);
  const form = clock === undefined ? 'date' : zone === undefined ? 'zoneless' : 'zoned';
  return Number.isNaN(ms) ? undefined : { ms, form };
}

/**
 * Was one time computed from the other, by adding an interval? Two readings of a clock are hardly ever so far apart.
 * On its way through an application, a time may lose its microseconds.
 */
export function isStep(differenceMs: number): boolean {
  const steps = Math.round(differenceMs / stepMs);
  return steps !== 0 && Math.abs(differenceMs - steps * stepMs) < 2;
}

/** Without a zone, the present can look 14 hours ahead. */
export const liesAhead = ({ ms, form }: Time, nowMs: number): boolean =>
  ms > nowMs + (form === 'zoned' ? 0 : 14 * hourMs);
