/** `--recheck`: which faults are injected again, and what they have shown. */
import { type Exploration, hasNoFault, type Trial } from '../../../../core/evidence/exploration.ts';
import { type Finding, findingsWithIds } from '../../../../reports/findings/index.ts';
import { membersOfAll, type ResolvedConfig } from '../../../config/index.ts';
import { type PlannedTrial, seamName } from '../../../plan/index.ts';
import { type Log, lanesIn, type Recheck, recheckedIn } from '../../../trials/index.ts';
import type { NamedFaults } from './effects.ts';
import { type CheckedRun, verdictWith } from './known.ts';

/** Keeps the trials or the nemeses that have shown these findings, or all nemeses if one of them can't be told. */
export function narrowedTo(findings: readonly Finding[], config: ResolvedConfig, recording?: object): ResolvedConfig {
  const trials = findings.flatMap((finding) => finding.trials);
  if (trials.some(hasNoFault)) return config;
  if (config.isExploration) return { ...config, only: [...new Set(trials.map(({ name }) => name))] };
  const { faults } = recording as NamedFaults;
  const shown = trials.map(
    ({ name, journey }) => faults.find((one) => [one.name, `${journey}: ${one.name}`].includes(name))?.nemesis,
  );
  const names = config.nemeses.map(({ name }) => name);
  if (config.schedule !== undefined || !shown.every((one) => one !== undefined && names.includes(one))) return config;
  // `all` always means all its members, and a pattern of `--only` must still match a fault.
  const skipped =
    (config.isAll ?? config.only) ? names.filter((name) => membersOfAll.includes(name) && !shown.includes(name)) : [];
  return {
    ...config,
    nemeses: config.nemeses.filter(({ name }) => shown.includes(name) || skipped.includes(name)),
    ...(skipped.length > 0 && { skip: [...new Set([...(config.skip ?? []), ...skipped])] }),
  };
}

/**
 * The trials of these findings, and those that are new, since a fix may move the gap to another request. All, if a
 * finding came from a crowd, or if the fix has taken its trials away.
 */
export function isRechecked({ earlier, ids }: Recheck, planned: readonly PlannedTrial[]): (trial: string) => boolean {
  const findings = findingsWithIds(earlier, ids);
  // A fault at a compensation follows from its first one.
  const firstOf = ({ name }: { readonly name: string }): string => name.split(' + ', 1).join();
  const isPlanned = (trial: Trial): boolean =>
    planned.some(({ name }) => name === (trial.isRequired ? firstOf(trial) : trial.name));
  if (!findings.every(({ trials }) => trials.some(isPlanned))) return () => true;
  const own = new Set(findings.flatMap(({ trials }) => trials.map(firstOf)));
  const seams = new Set(earlier.journeys.flatMap(({ seams: all }) => all.map(seamName)));
  const isNew = ({ failures, job }: PlannedTrial): boolean =>
    job === undefined && failures.some(({ seam }) => seam.request !== '' && !seams.has(seamName(seam)));
  return (trial) => own.has(trial) || planned.some((one) => one.name === trial && isNew(one));
}

/** A finding also goes if no customer was served, or a fault has missed. So all else about the run must be valid. */
export async function rechecked(
  judged: Exploration,
  run: CheckedRun,
  recheck: Recheck,
  log: Log,
): Promise<Exploration> {
  const rest = await verdictWith({ ...judged, endings: [], trials: [], questions: [] }, run);
  const doubts = Object.entries(rest.checkers).flatMap(([name, { verdict, summary }]) =>
    // That one knows only what the journal has, and that is asked below.
    verdict === 'valid' || name === 'endings' ? [] : `${name} is ${verdict}: ${summary.replace(/\.$/, '')}`,
  );
  return {
    ...judged,
    rechecked: recheckedIn({ ...judged, doubts: [...judged.doubts, ...doubts] }, recheck, lanesIn(log)[0]),
  };
}
