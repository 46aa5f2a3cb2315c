/**
 * A run in one line: `summary.json` in its directory, for lists of runs, and a line of `trend.jsonl`, which CI keeps to
 * see a trend.
 */
import { z } from 'zod';
import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import { defined } from '../../core/util/defined.ts';
import { mergedLatencies, nearestRank, sortedLatencies } from '../aggregate/latency.ts';
import { clientOperations, operationsOfWhole } from '../aggregate/operations.ts';
import { besideFindings, explorationIn, loadViewIn } from '../exploration/index.ts';
import { type Rules, tellRun } from '../story/index.ts';
import type { ReportInput } from '../types.ts';

export const runEntrySchema = z.object({
  schemaVersion: z.literal(1),
  startedAt: z.string(),
  durationMs: z.number(),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  /** What the run showed, in a short sentence without a full stop. */
  headline: z.string(),
  name: z.string(),
  workload: z.string(),
  target: z.string().exactOptional(),
  nemeses: z.array(z.string()),
  faults: z.number(),
  /** Only of an exploration: how many it made. It has no load, so the figures of operations say nothing. */
  trials: z.number().exactOptional(),
  bug: z.string().exactOptional(),
  seed: z.number(),
  violations: z.number(),
  operations: z.number(),
  perSecond: z.number(),
  /** From 0 to 1. `null` without operations. */
  served: z.number().nullable(),
  /** Of successful operations. */
  p99Ms: z.number().nullable(),
  exitCode: z.number(),
  replayCommand: z.string(),
});

export type RunEntry = z.infer<typeof runEntrySchema>;

export function runEntry(input: ReportInput, rules: Rules): RunEntry {
  const { run, verdict, evidence } = input;
  const story = tellRun(input, rules);
  const all = operationsOfWhole(evidence, clientOperations(evidence.history)).map(({ operations }) => operations);
  const latencies = mergedLatencies(
    all.flatMap((one) => sortedLatencies(one, 1, (position) => (one.outcomeOf[position] === 0 ? 0 : -1))),
  );
  const count = all.reduce((sum, one) => sum + one.count, 0);
  const served = all.reduce((sum, one) => sum + one.served.filter(Boolean).length, 0);
  const trials = evidence.exploration?.trials.filter(({ status }) => status === 'made').length;
  return {
    schemaVersion: 1,
    startedAt: run.startedAtIso,
    durationMs: Math.round(run.durationMs),
    verdict: verdict.verdict,
    headline: (explorationIn(input) ?? besideFindings(story, loadViewIn(input))).headline,
    name: run.name,
    workload: run.workload,
    ...defined({ target: run.target, bug: run.bug, trials }),
    nemeses: run.nemeses.filter((nemesis) => nemesis !== 'none'),
    faults: faultsOfWhole(evidence).length,
    seed: run.seed,
    violations: story.violationCount,
    operations: Object.values(run.stats.ops).reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0),
    perSecond: Math.round(run.stats.opsPerSecond * 10) / 10,
    served: count === 0 ? servedIn(verdict) : Math.round((served / count) * 1e4) / 1e4,
    p99Ms: nearestRank(latencies, 0.99),
    exitCode: run.exitCode,
    replayCommand: run.replayCommand,
  };
}

/** A list reads only the verdict of a run, and not its operations. */
function servedIn({ checkers }: ReportInput['verdict']): number | null {
  const { served, invoked = 0 } = checkers['availability']?.examined ?? {};
  return served === undefined || invoked === 0 ? null : served / invoked;
}
