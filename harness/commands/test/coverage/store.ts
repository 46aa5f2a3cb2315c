/** Writes `run.seen.coverage`, and the schedule that repeats the faults of the plan. */
import path from 'node:path';
import type { CoverageEntry } from '../../../../core/evidence/coverage.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { type Run, runFiles, writeSchedule } from '../../../runs/index.ts';
import { isStep, type Step } from './entry.ts';
import { scopeOf } from './narrow.ts';
import type { Plan } from './plan.ts';

export type Made = Pick<CoverageEntry, 'state' | 'why' | 'faults' | 'elsewhere'>;

/** `unaimed`: the faults that were made one after the other, at their times in a window of `faultsMs`. */
export function storeCoverage(
  { config, plan: planned, seen, directory, isReplay, secrets }: Run,
  { entries, steps, timed }: Plan,
  madeOf: (step: Step) => Made,
  unaimed: { readonly schedule: readonly PlannedFault[]; readonly faultsMs: number },
): void {
  if (entries.length === 0) return;
  seen.coverage = {
    entries: entries.map((entry) => ({
      ...{ name: entry.name, nemesis: entry.nemesis, seam: entry.seam },
      ...(isStep(entry)
        ? madeOf(entry)
        : { state: entry.state, why: entry.why, faults: [], ...defined({ elsewhere: entry.elsewhere }) }),
    })),
    isAll: config.isAll === true,
    scope: scopeOf(config),
  };
  if (isReplay) return;
  // With those that were not hit, or the replay of an unfinished plan could be valid.
  // A fault at a compensation follows from its first one.
  const listed = steps
    .filter(({ trial }) => trial?.compensations === undefined)
    .filter((step) => madeOf(step).state === 'not hit' || (step.trial && madeOf(step).state === 'hit'));
  const ofSteps = listed.map(({ nemesis, options, name, trial }, at): PlannedFault => {
    const [id = `${nemesis}-open-${at + 1}`] = madeOf(listed[at] as Step).faults;
    return { id, nemesis, options, ...(trial ? { atMs: 0, trial: name } : { atMs: unaimed.faultsMs }) };
  });
  const faults = [...ofSteps, ...timed, ...unaimed.schedule].sort((a, b) => a.atMs - b.atMs);
  const faultsMs = Math.max(unaimed.faultsMs, config.isTimeOpen && timed.length === 0 ? 0 : planned.faultsMs);
  writeSchedule(
    path.join(directory, runFiles.schedule),
    { seed: config.seed, plan: { ...planned, faultsMs, faults } },
    secrets,
  );
}
