/** The summary of a run for its reports: settings, versions and figures. */

import path from 'node:path';
import { NEMESIS, type Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import type { OutcomeCounts, RunSummary } from '../../../reports/index.ts';
import { describeTested, isTargetFile, packageVersion, replayCommand, targetName } from '../../config/index.ts';
import type { Run } from '../run.ts';
import { withRelativePaths } from '../stored/project-paths.ts';
import { lengthMs } from '../stored/schedule-file.ts';
import type { Judgement } from './index.ts';

const loadWindows: ReadonlySet<string> = new Set(['warm-up', 'clean-before', 'faults', 'clean-after']);

export function summarize(run: Run, { thresholds, exitCode, busyMachine }: Judgement): RunSummary {
  const asides = run.remarks.all.flatMap(({ text, isAside }) => (isAside ? text : []));
  return {
    ...identify(run),
    stats: sumOfStats([statsOf(run), ...(run.seen.statsOfLanes ?? [])]),
    thresholds,
    remarks: [...(busyMachine === undefined ? [] : [busyMachine]), ...run.remarks.all.map(({ text }) => text)],
    ...(asides.length > 0 && { asides }),
    ...defined({ busyMachine }),
    exitCode,
  };
}

export type Identity = Pick<Run, 'config' | 'registry' | 'clock' | 'directory' | 'again'> &
  Partial<Pick<Run, 'secrets'>>;

/** The part of the summary that a run without a verdict has too. */
export function identify({
  config,
  registry,
  clock,
  directory,
  again,
}: Identity): Omit<RunSummary, 'stats' | 'thresholds' | 'remarks' | 'exitCode'> {
  return {
    name: config.name,
    startedAtIso: clock.startedAtIso,
    durationMs: clock.now() / 1e6,
    seed: config.seed,
    argv: process.argv.slice(2),
    replayCommand: again ?? replayCommand(withRelativePaths(config), registry.nemeses),
    versions: { seamproof: packageVersion(), node: process.version, platform: `${process.platform} ${process.arch}` },
    runDirectory: directory,
    nemeses: config.nemeses.map(({ name }) => name),
    workload: config.workload,
    target: targetName(isTargetFile(config.target) ? path.resolve(config.target) : config.target),
    tested: describeTested(config),
    ...defined({ bug: config.bug }),
  };
}

function statsOf({ config, plan, windows, recorder, seen }: Run): RunSummary['stats'] {
  if (config.isExploration) return countOperations([], 0, 0);
  // An interrupted run had less load time than configured. Any other run lasts a little longer, because it waits for
  // the last responses.
  const loadedNs = windows.all.reduce((sum, { name, from, to }) => (loadWindows.has(name) ? sum + to - from : sum), 0);
  const { from = 0, to = 0 } = seen.recovery?.overtime ?? {};
  const plannedMs = lengthMs(plan) + (seen.fitted?.addedMs ?? 0) + (seen.extendedMs ?? 0);
  return countOperations(
    recorder.operations,
    (seen.coverage ? loadedNs : Math.min(plannedMs * 1e6, loadedNs)) + to - from,
    seen.stats?.missed ?? 0,
  );
}

/** Lanes and shards run side by side, so their rates add up too. */
export function sumOfStats(all: readonly RunSummary['stats'][]): RunSummary['stats'] {
  const ops = new Map<string, OutcomeCounts>();
  for (const [f, { ok, fail, info }] of all.flatMap((one) => Object.entries(one.ops))) {
    const before = ops.get(f) ?? { ok: 0, fail: 0, info: 0 };
    ops.set(f, { ok: before.ok + ok, fail: before.fail + fail, info: before.info + info });
  }
  const sum = (name: 'opsPerSecond' | 'missed'): number => all.reduce((total, one) => total + one[name], 0);
  return { ops: Object.fromEntries(ops), opsPerSecond: sum('opsPerSecond'), missed: sum('missed') };
}

export function countOperations(history: readonly Operation[], loadedNs: number, missed: number): RunSummary['stats'] {
  const ops = new Map<string, { ok: number; fail: number; info: number }>();
  let completed = 0;
  for (const { process: by, type, f } of history) {
    if (by === NEMESIS || type === 'invoke') continue;
    const counts = ops.get(f) ?? { ok: 0, fail: 0, info: 0 };
    ops.set(f, counts);
    counts[type] += 1;
    completed += 1;
  }
  return {
    ops: Object.fromEntries(ops) as Record<string, OutcomeCounts>,
    opsPerSecond: completed / (Math.max(1, loadedNs) / 1e9),
    missed,
  };
}
