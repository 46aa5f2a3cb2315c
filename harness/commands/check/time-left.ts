/** Shares the time limit between reading and judging. */
import type { LinearizabilityResult } from '../../../checkers/index.ts';
import { standardInput } from '../../../core/history/text-file.ts';
import type { CheckSettings } from './settings.ts';

/**
 * Reading for this long is free. So a limit of a few milliseconds stops the search, and not the reading of a small
 * file.
 */
export const freeReadingMs = 1_000;
/** A history that was read just in time still gets a short search. */
const leastSearchMs = 100;

/** The settings with the part of the time limit that reading has left. */
export function afterReading<Settings extends Pick<CheckSettings, 'timeMs'>>(
  settings: Settings,
  readMs: number,
): Settings {
  if (readMs <= freeReadingMs) return settings;
  return {
    ...settings,
    timeMs: Math.max(Math.round(settings.timeMs - readMs), Math.min(settings.timeMs, leastSearchMs)),
  };
}

/** Returns a function that tells what is left of `timeMs` from now on, and at least a millisecond. */
export function countdown(timeMs: number): () => number {
  const deadline = performance.now() + timeMs;
  return () => Math.max(1, Math.round(deadline - performance.now()));
}

/** Node.js would run a timer with a longer delay at once. */
export const longestDelayMs = 2 ** 31 - 1;

export function stillReadingWords(file: string, timeMs: number): string {
  const source = file === standardInput ? 'standard input' : 'the file';
  return `Undecided: the time limit of ${timeMs} ms ran out while reading ${source}. A higher --time-limit allows more.`;
}

/** The search names the time that it had. The user knows only the whole limit. */
export function withWholeLimit(result: LinearizabilityResult, { timeMs }: CheckSettings): LinearizabilityResult {
  const { summary, reason } = result;
  if (reason?.kind !== 'time-limit') return result;
  const named = (text: string): string =>
    text.replace(/after [\d.]+ ms, the time limit/, `after ${timeMs} ms, the time limit`);
  return { ...result, summary: named(summary), reason: { ...reason, message: named(reason.message) } };
}
