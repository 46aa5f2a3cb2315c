/**
 * Formats numbers and values for people. The terminal and the HTML report both use it, so they never disagree.
 */

const nanosecondsPerMillisecond = 1e6;
const nanosecondsPerSecond = 1e9;
/**
 * Each is made when it is first needed, because that takes as long as all of `harness --help`. A list of runs uses it
 * thousands of times.
 */
const formats: { days?: Intl.DateTimeFormat; minutes?: Intl.DateTimeFormat; grouped?: Intl.NumberFormat } = {};

export function formatCount(count: number): string {
  if (Number.isInteger(count) && count >= 0 && count < 1000) return String(count);
  formats.grouped ??= new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
  return Number.isFinite(count) ? formats.grouped.format(count) : String(count);
}

/** `1 request`, `2 requests`. Give `many` if the plural isn't the singular with an s. */
export function plural(count: number, singular: string, many = `${singular}s`): string {
  return `${formatCount(count)} ${count === 1 ? singular : many}`;
}

/** Nanoseconds since the run began, as `12.345 s`. */
export function formatInstant(timeNs: number): string {
  return `${(timeNs / nanosecondsPerSecond).toFixed(3)} s`;
}

/** A duration in nanoseconds with three significant digits: `0.80 µs`, `12.3 ms`, `4.56 s`. */
export function formatLatency(durationNs: number): string {
  if (!Number.isFinite(durationNs)) return '–';
  if (durationNs === 0) return '0 s';
  const [value, unit] =
    durationNs < nanosecondsPerMillisecond
      ? [durationNs / 1e3, 'µs']
      : durationNs < nanosecondsPerSecond
        ? [durationNs / nanosecondsPerMillisecond, 'ms']
        : [durationNs / nanosecondsPerSecond, 's'];
  return `${threeDigits(value)} ${unit}`;
}

/** A duration in milliseconds, as `850 ms`, `12.3 s` or `5 min 12 s`. */
export function formatDuration(durationMs: number): string {
  if (durationMs < 1000) return `${Math.round(durationMs)} ms`;
  const seconds = durationMs / 1000;
  if (seconds < 59.95) return `${seconds.toFixed(1)} s`;
  const wholeSeconds = Math.round(seconds);
  const hours = Math.floor(wholeSeconds / 3600);
  const minutes = Math.floor((wholeSeconds % 3600) / 60);
  const rest = wholeSeconds % 60;
  return hours > 0 ? `${hours} h ${minutes} min` : rest === 0 ? `${minutes} min` : `${minutes} min ${rest} s`;
}

export function formatRate(perSecond: number): string {
  return `${threeDigits(perSecond)}/s`;
}

/** A percentage. It is `100 %` only if nothing is missing: 999,999 of 1,000,000 are `99.99 %`. */
export function formatShare(part: number, whole: number): string {
  if (whole === 0) return '–';
  const percent = (100 * part) / whole;
  if (part === whole || part === 0) return `${percent} %`;
  return `${Math.min(99.99, Math.max(0.01, percent)).toFixed(percent > 99 || percent < 1 ? 2 : 1)} %`;
}

/** `2026-03-01T10:20:30.000Z` becomes `1 Mar 2026, 10:20 UTC`. Text that isn't a date stays as it is. */
export function formatDate(iso: string): string {
  const date = new Date(iso);
  if (Number.isNaN(date.getTime())) return iso;
  formats.days ??= new Intl.DateTimeFormat('en-GB', {
    day: 'numeric',
    month: 'short',
    year: 'numeric',
    timeZone: 'UTC',
  });
  formats.minutes ??= new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', timeZone: 'UTC' });
  return `${formats.days.format(date)}, ${formats.minutes.format(date)} UTC`;
}

/** JSON on one line, cut after `limit` characters. A value that is a string gets no quotes. */
export function formatValue(value: unknown, limit = 400): string {
  if (value === undefined) return '';
  const text =
    typeof value === 'string'
      ? value
      : (JSON.stringify(value, (_, part: unknown) => shortNumber(part)) ?? String(value));
  return clip(text, limit);
}

/** The name of an evidence field in words: `firstAttempts` becomes `first attempts`. */
export function formatField(name: string): string {
  return /^[a-z]+(?:[A-Z][a-z0-9]*)*$/.test(name)
    ? name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    : name;
}

/**
 * A property of a checker's data for people: `arrivedAt`, in nanoseconds since the run began, becomes `arrived at` and
 * `12.616 s`, and `tookMs` becomes `took` and `1.4 s`.
 */
export function formatProperty(name: string, value: unknown, limit?: number): readonly [name: string, text: string] {
  const [, stem = '', unit = ''] = /^([a-z][A-Za-z0-9]*?)(At|Ms|Ns)$/.exec(name) ?? [];
  if (typeof value === 'number' && stem !== '') {
    if (unit === 'At') return [`${formatField(stem)} at`, formatInstant(value)];
    return [formatField(stem), unit === 'Ms' ? formatDuration(value) : formatLatency(value)];
  }
  return [formatField(name), formatValue(value, limit)];
}

/**
 * `stale writes 12, retries 1`. The name comes first, so that it need not agree with the number. A user's checker has
 * one count, `examined`, which the label before the counts already names.
 */
export function formatCounts(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .map(([name, count]) => (name === 'examined' ? formatCount(count) : `${formatField(name)} ${formatCount(count)}`))
    .join(', ');
}

/** Cuts long text and says how many characters are missing. */
export function clip(text: string, limit: number): string {
  if (text.length <= limit) return text;
  // Don't keep half of a surrogate pair: it is no character.
  const kept = text.slice(0, limit).replace(/[\uD800-\uDBFF]$/, '');
  return `${kept}… (${formatCount(text.length - limit)} more characters)`;
}

/** Rounds measured fractions, whose last digits say nothing. */
function shortNumber(value: unknown): unknown {
  if (typeof value !== 'number' || Number.isInteger(value) || !Number.isFinite(value)) return value;
  return Math.abs(value) >= 1000 ? Math.round(value) : Number(value.toPrecision(4));
}

function threeDigits(value: number): string {
  if (value === 0) return '0';
  const digits = Math.max(0, Math.min(2, 2 - Math.floor(Math.log10(Math.abs(value)))));
  return digits === 0 ? formatCount(Math.round(value)) : value.toFixed(digits);
}

/** `a`, `a and b`, `a, b and c`. */
export function listOf(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1) ?? ''}`;
}

/**
 * Keeps the first eight characters of long hexadecimal ids, which leaves a sentence readable. Numbers and keys that end
 * in a counter stay whole, because only their ends differ.
 */
export function shortenIds(text: string): string {
  return text.replace(
    /\b(?=[a-f\d-]*\d)(?!\d+\b(?!-[a-f\d]{4}-4))([a-f\d]{8})(?:-[a-f\d]{4}-4[a-f\d]{3}-[a-f\d]{4}-[a-f\d]{12}|[a-f\d]{8,})\b/g,
    '$1',
  );
}

/** The first sentence, without its full stop. */
export function firstSentence(text: string): string {
  const [first = ''] = text.split(/(?<=[^\s.])\.(?:\s+(?=[\p{Lu}\d])|$)/u, 1);
  return first;
}

/** Each keeps its full stop. */
export const sentencesOf = (text: string): readonly string[] => text.split(/(?<=[^\s.]\.)\s+(?=[\p{Lu}\d])/u);

/** Quotes a word for a POSIX shell, if it needs quotes. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

export function upperFirst(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}
