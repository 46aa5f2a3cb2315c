/**
 * Chooses the runs of a score: each seeded bug with the fault that reveals it, and the pipeline without a bug under all
 * faults.
 */

import { defined } from '../../../../../core/util/defined.ts';
import type { BugEntry, Catalogue } from '../../../../config/index.ts';

export interface ScoreRun {
  /** Absent for the reference pipeline without a bug. */
  readonly bug?: BugEntry;
  readonly seed: number;
  /** Flags of `harness test`. */
  readonly flags: Readonly<Record<string, string | boolean>>;
}

export interface ScorePlanOptions {
  readonly catalogue: Pick<Catalogue, 'bugs' | 'nemeses'>;
  /** Names of bugs. When empty: all bugs, and the reference under every nemesis. */
  readonly names: readonly string[];
  readonly seeds: readonly number[];
  /** The length of the load, in the form of `--time`. It replaces the usual times, and the time that a bug sets. */
  readonly time?: string;
  readonly withBugs: boolean;
  readonly withReference: boolean;
  /** Keeps one of so many parts of the runs. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly of: number };
}

/** Long enough for several faults of any nemesis. */
const usualTime = '30';
/** For bugs that appear only by chance. Such a run ends as soon as the bug is found. */
const timeForChance = '60';
/** The only checker that judges during the run. */
const judgesEarly = 'linearizable';

export function planScore({
  catalogue,
  names,
  seeds,
  time,
  withBugs,
  withReference,
  shard = { index: 1, of: 1 },
}: ScorePlanOptions): readonly ScoreRun[] {
  const bugs = names.length === 0 ? catalogue.bugs : catalogue.bugs.filter(({ name }) => names.includes(name));
  const timeFor = (nemesis: string, usual: string): { readonly time?: string } => {
    const names = nemesis.split(',').map((choice) => choice.split(':', 1)[0]);
    const isLong = catalogue.nemeses.some(({ name, needs }) => names.includes(name) && needs?.timeMs !== undefined);
    // Without a time, the run takes as long as the fault needs.
    return time === undefined && isLong ? {} : { time: time ?? usual };
  };
  const ofBugs = bugs.map((bug) => ({ bug, flags: flagsOf(bug, (usual) => timeFor(bug.nemesis, usual), time) }));
  const setups = new Map<string, ScoreRun['flags']>();
  const ofNemeses =
    names.length > 0
      ? []
      : catalogue.nemeses.map(({ name }) => ({ nemesis: name, workload: 'orders', ...timeFor(name, usualTime) }));
  for (const setup of [...ofNemeses, ...ofBugs.map(({ flags: { bug: _, 'fail-fast': __, ...setup } }) => setup)]) {
    setups.set(JSON.stringify([setup.nemesis, setup.workload]), setup);
  }
  const runs = seeds.flatMap((seed): readonly ScoreRun[] => [
    ...(withBugs ? ofBugs.map((run) => ({ ...run, seed })) : []),
    ...(withReference ? [...setups.values()].map((flags) => ({ flags, seed })) : []),
  ]);
  return runs.filter((_, position) => position % shard.of === shard.index - 1);
}

function flagsOf(
  { name, nemesis, workload, caughtBy, settings }: BugEntry,
  timeFor: (usual: string) => { readonly time?: string },
  time: string | undefined,
): ScoreRun['flags'] {
  const early = caughtBy === judgesEarly;
  return {
    bug: name,
    nemesis,
    workload,
    ...timeFor(early ? timeForChance : usualTime),
    ...(early ? { 'fail-fast': true } : {}),
    ...settings,
    ...defined({ time }),
  };
}
