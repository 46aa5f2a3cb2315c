/**
 * Writes the result of a check as one JSON object, with `schemaVersion` 1. Operations are named by their index.
 * `operations` has the lines of those that explain the violation.
 */
import { exitCodeForVerdict } from '../../config/index.ts';
import type { CheckReport } from './words.ts';

export function jsonReport({ file, settings, done }: CheckReport): string {
  const { format, order, notes: warnings, result, story, hint, readMs, checkMs, partition } = done;
  const {
    verdict,
    summary,
    examined,
    reason,
    key,
    firstImpossible,
    longestPartials,
    minimalSubHistory,
    minimal,
    abortedReads,
  } = result;
  const { model, initial, anyInitial, initialByKey, nilReads, failedCas, writeAnswers, timeMs, memoryBytes, workers } =
    settings;
  const evidence = {
    key,
    firstImpossible,
    mayNotBeFirst: result.mayNotBeFirst,
    /** The results that the impossible operation could have had, over all possible orders. */
    allowed: story?.allowed,
    minimalSubHistory,
    minimal,
    longestPartials,
    abortedReads,
    operations: story?.calls,
  };
  return `${JSON.stringify({
    schemaVersion: 1,
    verdict,
    summary,
    exitCode: exitCodeForVerdict(verdict, { allowUnknown: false }),
    file,
    format,
    order: order ?? null,
    model,
    options: {
      initial: initial ?? null,
      /** Only with `--initial any`. Then `initial` is null. */
      anyInitial,
      initialByKey,
      nilReads,
      failedCas,
      writeAnswers,
      partition,
      timeLimitMs: timeMs,
      memoryLimitBytes: memoryBytes,
      workers: workers ?? null,
    },
    examined,
    ...(reason === undefined ? {} : { reason: { kind: reason.kind, message: reason.message } }),
    warnings,
    ...(verdict === 'invalid' ? { evidence } : {}),
    /** Flags with which this invalid history is valid. */
    validWith: hint?.flags,
    timings: {
      readMs: rounded(readMs),
      checkMs: rounded(checkMs),
      peakMemoryBytes: process.resourceUsage().maxRSS * 1024,
    },
  })}\n`;
}

const rounded = (ms: number): number => Math.round(ms * 100) / 100;
