/**
 * Turns the times of a file into nanoseconds. Recorders also write dates, and seconds, milliseconds or microseconds,
 * with or without fractions. The conversion never changes the order of two times, and different times stay different.
 */
import { NEMESIS, type Operation } from '../history/operation.ts';
import type { TimeSpan } from './sequence.ts';

export type TimeUnit = 'seconds' | 'milliseconds' | 'microseconds' | 'nanoseconds';

/** A nanosecond has this many decimal places in each unit. */
const placesOf: Readonly<Record<TimeUnit, number>> = { seconds: 9, milliseconds: 6, microseconds: 3, nanoseconds: 0 };

/** A time as it was written. Text holds a fraction with more digits than a double has. */
export type WrittenTime = number | bigint | string;

/** Reads a time that was written as text: a number or a date. `undefined`: it is neither. */
export function readTime(text: string): WrittenTime | undefined {
  if (/^-?\d+$/.test(text)) return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
  if (/^-?\d+\.\d+$/.test(text)) return text;
  if (/^-?\d+(?:\.\d+)?e[+-]?\d+$/i.test(text)) return Number(text);
  return nanosecondsOfDate(withIsoDate(text));
}

const spreadsheetTime =
  /^(?:(?<first>\d{1,2})(?<separator>[/.])(?<second>\d{1,2})\2(?<year>\d{4}),? )?(?<hour>\d{1,2}):(?<rest>\d\d(?::\d\d(?:[.,]\d+)?)?)(?: ?(?<half>[AP])M)?$/i;

/**
 * Spreadsheets write `4/5/2031 11:30:00 PM`, `04.05.2031 23:30` or only the time of day. Which of the first two numbers
 * is the month matters only in a history that lasts longer than a month.
 */
function withIsoDate(text: string): string {
  const {
    first = '',
    separator,
    second = '',
    year,
    hour = '',
    rest = '',
    half,
  } = spreadsheetTime.exec(text)?.groups ?? {};
  if (hour === '') return text;
  const [month, day] = separator === '.' || Number(first) > 12 ? [second, first] : [first, second];
  const date = year === undefined ? '1970-01-01' : `${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`;
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half.toUpperCase() === 'P' ? 12 : 0);
  return `${date}T${String(hours).padStart(2, '0')}:${rest.length === 2 ? `${rest}:00` : rest}`;
}

/** `2031-05-04T11:30:00.000123Z` in nanoseconds since 1970, with all digits of the seconds. */
function nanosecondsOfDate(text: string): bigint | undefined {
  const [, seconds = '', fraction = '', zone = ''] =
    /^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)(?:[.,](\d{1,9})\d*)? ?(Z|UTC|[+-]\d\d:?\d\d)?$/.exec(text) ?? [];
  const ms = Date.parse(`${seconds.replace(' ', 'T')}${zone === '' || zone === 'UTC' ? 'Z' : zone}`);
  return Number.isNaN(ms) ? undefined : BigInt(ms) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}

export interface WrittenTimes {
  readonly operations: readonly Operation[];
  readonly span: TimeSpan;
  /** Position → a time with more digits than a double has. */
  readonly exact: ReadonlyMap<number, string>;
  /** The unit that the file names. */
  readonly unit: TimeUnit | undefined;
}

export interface ConvertedTimes {
  readonly operations: readonly Operation[];
  /** Says which unit was taken if the file doesn't name it. */
  readonly warnings: readonly string[];
}

export function toNanoseconds({ operations, span, exact, unit: named }: WrittenTimes): ConvertedTimes {
  const guess = named === undefined ? guessUnit(span) : undefined;
  const unit = named ?? guess?.unit ?? 'nanoseconds';
  if (unit === 'nanoseconds') return { operations, warnings: [] };
  const texts = operations.map(({ time }, position) => exact.get(position) ?? String(time));
  const times = convert(texts, placesOf[unit], (position) => operations[position]?.process !== NEMESIS);
  return {
    operations: operations.map((operation, position) => ({ ...operation, time: times[position] as number })),
    warnings:
      guess === undefined ? [] : [`The file names no unit for its times. They were taken as ${unit}${guess.since}.`],
  };
}

/** Times since 1970 lie between these seconds: the years 2010 and 2050. */
const firstEpochSecond = 1_262_304_000;
const lastEpochSecond = 2_524_608_000;
const weekSeconds = 7 * 24 * 3600;
/** A run rarely takes longer. Times with fractions that span more than this number are milliseconds. */
const longRunSeconds = 10_000;

/** True if the times need no conversion. */
export const areNanoseconds = (span: TimeSpan): boolean => guessUnit(span) === undefined;

/** `undefined`: the times are nanoseconds, as documented. */
function guessUnit({
  first,
  last,
  hasFractions,
}: TimeSpan): { readonly unit: TimeUnit; readonly since: string } | undefined {
  for (const [unit, perSecond] of [
    ['seconds', 1],
    ['milliseconds', 1e3],
    ['microseconds', 1e6],
  ] as const) {
    const isSince1970 = first >= firstEpochSecond * perSecond && last < lastEpochSecond * perSecond;
    if (isSince1970 && last - first < weekSeconds * perSecond) return { unit, since: ' since 1970' };
  }
  if (!hasFractions) return undefined;
  return { unit: last - first < longRunSeconds ? 'seconds' : 'milliseconds', since: '' };
}

/**
 * Times in a unit of which a nanosecond has `places` decimal places → nanoseconds. If they count from 1970, the result
 * counts from the first event of a client, because a double can't hold nanoseconds since 1970.
 */
function convert(texts: readonly string[], places: number, isOfClient: (position: number) => boolean): Float64Array {
  const decimals = texts.map(decimalOf);
  const finest = decimals.reduce((most, decimal) => Math.max(most, decimal.places), places);
  const exact = decimals.map((decimal) => decimal.digits * 10n ** BigInt(finest - decimal.places));
  const perNanosecond = 10n ** BigInt(finest - places);
  const order = [...exact.keys()].sort((a, b) => compare(exact[a] as bigint, exact[b] as bigint));
  const first = (exact[order.find(isOfClient) ?? 0] ?? 0n) / perNanosecond;
  const base = first > BigInt(longRunSeconds) * 1_000_000_000n ? first : 0n;
  const nanoseconds = new Float64Array(texts.length);
  let previous: number | undefined;
  for (const position of order) {
    const time = exact[position] as bigint;
    const isSame = previous !== undefined && exact[previous] === time;
    const rounded = Number(time / perNanosecond - base);
    // Different times within one nanosecond stay different.
    if (previous === undefined) nanoseconds[position] = rounded;
    else
      nanoseconds[position] = isSame
        ? (nanoseconds[previous] as number)
        : Math.max(rounded, (nanoseconds[previous] as number) + 1);
    previous = position;
  }
  return nanoseconds;
}

const compare = (a: bigint, b: bigint): number => (a < b ? -1 : a > b ? 1 : 0);

interface Decimal {
  readonly digits: bigint;
  /** How many of the digits stand after the point. */
  readonly places: number;
}

function decimalOf(text: string): Decimal {
  const [, whole = '0', fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/.exec(text) ?? [];
  const places = fraction.length - Number(exponent);
  const digits = BigInt(whole + fraction);
  return places < 0 ? { digits: digits * 10n ** BigInt(-places), places: 0 } : { digits, places };
}
