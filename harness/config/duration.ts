/** Reads and writes durations: `300` means seconds; `300s`, `5m`, `1h30m` and `1500ms` work too. */

const millisecondsPerUnit: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** A Node.js timer that is set to more than this fires at once. */
export const longestDurationMs = 2 ** 31 - 1;

/** How error messages describe a duration. */
export const durationSyntax =
  'a duration such as 300 (seconds), 300s, 5m, 1h30m or 1500ms; more than zero and at most 24 days';

/**
 * Returns whole milliseconds, or `undefined` if the input isn't a positive duration. A number without a unit means
 * seconds.
 */
export function parseDurationMs(input: string | number): number | undefined {
  const text = String(input).trim();
  if (/^\d+(\.\d+)?$/.test(text)) return roundedInRange(Number(text) * 1_000);
  if (!/^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text)) return undefined;
  let totalMs = 0;
  for (const [, amount, unit] of text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)) {
    totalMs += Number(amount) * (millisecondsPerUnit[unit ?? ''] ?? Number.NaN);
  }
  return roundedInRange(totalMs);
}

function roundedInRange(ms: number): number | undefined {
  const rounded = Math.round(ms);
  return rounded >= 1 && rounded <= longestDurationMs ? rounded : undefined;
}

/**
 * Writes a duration with the largest unit that fits it exactly, so that `parseDurationMs` reads the same duration
 * again.
 */
export function formatDuration(ms: number): string {
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000}h`;
  if (ms % 60_000 === 0) return `${ms / 60_000}m`;
  if (ms % 1_000 === 0) return `${ms / 1_000}s`;
  return `${ms}ms`;
}
