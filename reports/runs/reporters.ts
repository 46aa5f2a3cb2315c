/** Two reporters for lists of runs. `summary` always runs and has no name for users; `trend` is for CI. */
import { appendFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Rules } from '../story/index.ts';
import { escapeUnseen } from '../text/escape.ts';
import type { Reporter, ReportInput } from '../types.ts';
import { runEntry } from './entry.ts';

export const summaryFile = 'summary.json';
export const trendFile = 'trend.jsonl';

const lineOf = (input: ReportInput, rules: Rules): string =>
  `${escapeUnseen(JSON.stringify(runEntry(input, rules)))}\n`;

export function createSummaryReporter(rules: Rules): Reporter {
  return {
    name: 'summary',
    report: (input, out) => writeFile(path.join(out.runDirectory, summaryFile), lineOf(input, rules)),
  };
}

/** `trend`: adds a line to `trend.jsonl`, which stands beside the directories of all runs. */
export function createTrendReporter(rules: Rules): Reporter {
  return {
    name: 'trend',
    report: (input, { runDirectory, runsDirectory = path.join(runDirectory, '..', '..') }) =>
      appendFile(path.join(runsDirectory, trendFile), lineOf(input, rules)),
  };
}
