/** `harness report` of the shards of a plan. The result is a new run. */
import assert from 'node:assert';
import { judgedIn, withJudged } from '../../../../core/evidence/run.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { type ResolvedConfig, replayCommand } from '../../../config/index.ts';
import {
  checkersOf,
  exitCodeOf,
  type FinishedRun,
  type Registry,
  type RunIo,
  type RunResult,
  secretsOfStored,
  sumOfStats,
  withRelativePaths,
  writeReports,
} from '../../../runs/index.ts';
import { marked, openSequel, storedViolationsIn, verdictOfNew, withViolations } from '../findings/index.ts';
import { join } from './join.ts';
import { logOfPart, readPart } from './part.ts';

/** The first of `shards` has the storms, if any does. `gaps`: the shards that are missing or doubled, as clauses. */
export async function mergeShards(
  shards: readonly FinishedRun[],
  { changed, gaps }: { readonly changed: Partial<ResolvedConfig>; readonly gaps: readonly string[] },
  registry: Registry,
  io: RunIo,
): Promise<RunResult> {
  const first = shards.find(({ report }) => judgedIn(report.evidence)) ?? assert.fail('a shard has a plan');
  const { evidence: own, verdict: ownVerdict, run: summary } = first.report;
  const { shard: _, ...config } = { ...first.config, ...changed };
  const [secrets, checkers] = [secretsOfStored(first), checkersOf({ config, registry })];
  const { directory, clock } = openSequel(summary.runDirectory, config, secrets, await logOfPart(summary.runDirectory));
  const parts = await Promise.all(
    shards.flatMap((one) =>
      one === first ? [] : readPart(one.report.run.runDirectory, `shard-${one.config.shard?.index}`),
    ),
  );
  const base = { directory, config, evidence: own, verdict: ownVerdict, checkers, secrets };
  // A load has narrowed its plan before it has written its journal.
  const { only = [], skip = [] }: Partial<ResolvedConfig> = config.isExploration ? config : {};
  const {
    evidence: whole,
    verdict,
    violations,
    remarks,
  } = await join(base, parts, 'shard', { choice: { only, skip }, gaps });
  const [before, joined] = [judgedIn(own), judgedIn(whole)];
  assert(before && joined);
  const found = withViolations(joined, [...storedViolationsIn(before), ...violations]);
  const coverage = whole.coverage && {
    ...whole.coverage,
    scope: whole.coverage.scope.filter((flag) => !flag.startsWith('--shard')),
  };
  const evidence = { ...withJudged(whole, marked(found, secrets)), ...(coverage && { coverage }) };
  const thresholds = shards.flatMap(({ report }) => report.run.thresholds);
  const run = {
    ...summary,
    runDirectory: directory,
    durationMs: maxOf(shards.map(({ report }) => report.run.durationMs)),
    stats: sumOfStats(shards.map(({ report }) => report.run.stats)),
    replayCommand: replayCommand(withRelativePaths(config), registry.nemeses),
    remarks: [...new Set([...summary.remarks, ...remarks])],
    thresholds,
    exitCode: exitCodeOf(await verdictOfNew({ evidence, verdict, checkers, secrets }), config, thresholds),
  };
  return writeReports({ config, registry, clock, directory, secrets }, { verdict, evidence, run }, io, []);
}
