/** `json`: prints one JSON object for programs. `schemaVersion` changes when the meaning of a field changes. */

import { isCompensated } from '../core/evidence/exploration.ts';
import { defined } from '../core/util/defined.ts';
import { coverageIn, proofsIn } from './coverage/index.ts';
import { explorationIn, loadViewIn } from './exploration/index.ts';
import { featuredIn } from './sequence/index.ts';
import type { Rules } from './story/index.ts';
import type { Reporter, ReportInput } from './types.ts';

export function createJsonReporter(rules: Rules): Reporter {
  return {
    name: 'json',
    async report(input, out) {
      const story =
        (explorationIn(input) ?? loadViewIn(input))?.worst?.story ?? (await featuredIn(input, rules))?.story;
      out.stdout(`${JSON.stringify({ ...jsonReport(input), story })}\n`);
    },
  };
}

/** Endings and trials are named, since `exploration` or `judged` has them in full. */
const findingsIn = (input: ReportInput): readonly object[] | undefined =>
  (explorationIn(input) ?? loadViewIn(input))?.findings.map(
    ({ id, headline, verdict, isSettled, endings, crash, trials, sites, fix }) => ({
      ...{ id, headline, verdict, isSettled, sites },
      ...defined({ fix, crash: crash?.id }),
      ...(endings.length > 0 && endings.every(isCompensated) && { isCompensated: true }),
      endings: endings.map((ending) => ending.id),
      trials: trials.map(({ name }) => name),
    }),
  );

export function jsonReport(input: ReportInput) {
  const { verdict, run, evidence } = input;
  const table = coverageIn(input);
  const coverage = table && { hit: table.hit, planned: table.planned, ...evidence.coverage };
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
    ...defined({ tested: run.tested, bug: run.bug }),
    seed: run.seed,
    startedAt: run.startedAtIso,
    durationMs: run.durationMs,
    runDirectory: run.runDirectory,
    replayCommand: run.replayCommand,
    versions: run.versions,
    stats: run.stats,
    thresholds: run.thresholds,
    remarks: run.remarks,
    ...defined({
      exploration: evidence.exploration,
      judged: evidence.effects?.judged,
      findings: findingsIn(input),
      coverage,
      proofs: proofsIn(input),
    }),
  } as const;
}
