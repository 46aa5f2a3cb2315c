/** `json`: prints one JSON object for programs. `schemaVersion` changes when the meaning of a field changes. */

import { defined } from '../core/util/defined.ts';
import type { Reporter, ReportInput } from './types.ts';

export const jsonReporter: Reporter = {
  name: 'json',
  async report(input, out) {
    out.stdout(`${JSON.stringify(jsonReport(input))}\n`);
  },
};

export function jsonReport({ verdict, run }: ReportInput) {
  return {
    schemaVersion: 1,
    verdict: verdict.verdict,
    summary: verdict.summary,
    exitCode: run.exitCode,
    checkers: Object.fromEntries(
      Object.entries(verdict.checkers).map(([name, { verdict: found, question, summary, examined, evidence }]) => [
        name,
        { verdict: found, question, summary, examined, evidence },
      ]),
    ),
    name: run.name,
    workload: run.workload,
    nemeses: run.nemeses,
    ...defined({ bug: run.bug }),
    seed: run.seed,
    startedAt: run.startedAtIso,
    durationMs: run.durationMs,
    runDirectory: run.runDirectory,
    replayCommand: run.replayCommand,
    versions: run.versions,
    stats: run.stats,
    thresholds: run.thresholds,
    remarks: run.remarks,
  } as const;
}
