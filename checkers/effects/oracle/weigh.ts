/** From an observation to the facts that the laws are given. Suspected bookkeeping is set aside, as questions. */

import { ignoreKeyOf } from '../../../core/evidence/exploration.ts';
import { type Effect, type Form, type IsLeftOut, isAmong, leavingOut, withoutPolls } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import { countersIn, countsTries, holdsRetries, isLog, leasesAmong, locksIn, suspectsIn } from '../roles/index.ts';
import { type Baseline, type Comparison, compare, type Differences } from './compare.ts';
import { danglingIn } from './dangling.ts';
import { logsOfDeliveries } from './delivery-logs.ts';
import type { FailureFacts } from './facts.ts';
import type { Assessment, Observation } from './finding.ts';
import { goingOnIn } from './going-on.ts';
import { formsOn, pathWithout } from './path.ts';
import { finalState } from './states.ts';
import type { Tolerance } from './tolerance.ts';
import { onTheSideOf, statusRowsIn } from './unawaited.ts';

/** What an observation is measured against. */
export interface Standard {
  readonly baseline: Baseline;
  readonly rulings: Rulings;
  /** The tables in which a step of some journey leaves a change. */
  readonly written: readonly string[];
  readonly tolerance?: Tolerance;
}

/** A comparison of everything, and one without the `names` of suspected bookkeeping, which the laws are given. */
interface Weighed extends Required<Pick<Assessment, 'suspects' | 'traces' | 'locks'>> {
  readonly whole: Comparison;
  readonly judged: Comparison;
  readonly facts: FailureFacts;
  readonly names: readonly string[];
}

const distanceOf = ({ differences: { missing, extra } }: Comparison): number => missing.length + extra.length;

export function weigh(seen: Observation, standard: Standard): Weighed {
  const whole = compareWithout([], seen, standard);
  const { states, path } = standard.baseline;
  const suspected = distanceOf(whole) === 0 ? [] : suspectedNames(seen, whole.differences, standard);
  const locks = locksIn(whole.differences, finalState(states));
  const leases = leasesAmong(locks, path).filter((name) => !standard.rulings.isNamed(name));
  // Beside work that is missing, a lease tells where that has stopped.
  const isOnlyLeased = leases.length > 0 && distanceOf(compareWithout([...suspected, ...leases], seen, standard)) === 0;
  const names = isOnlyLeased ? [...new Set([...suspected, ...leases])] : suspected;
  const narrow = names.length === 0 ? whole : compareWithout(names, seen, standard);
  // A skipped step explains every difference, so none is a question about bookkeeping.
  const { skipping } = whole.differences;
  const judged = skipping && distanceOf(narrow) === 0 ? whole : narrow;
  const { compared, differences } = judged;
  // The path lacks the rows of the steps that only prepare.
  const forms = [...formsOn(path), ...states.flat()];
  const isRetrying =
    whole.differences.extra.some(({ table, is }) => is === 'added' && holdsRetries(table)) ||
    differences.extra.some((one) => hasIgnoredTries(one, differences, standard.rulings)) ||
    (differences.extra.length > 0 && hasCountedTry(seen.effects, differences, forms, names));
  const onTheSide = withoutSuspects(
    [
      ...retriedIn(seen).flatMap((at) => onTheSideOf(at, standard.baseline)),
      ...(seen.secondTry ? [] : statusRowsIn(standard.baseline, differences.missing, seen.followers)),
    ],
    standard.rulings,
  );
  const facts = { ...seen, ...compared, ...differences, isRetrying, onTheSide, race: undefined };
  if (skipping) return { whole, judged, facts: { ...facts, skipping }, names, locks, suspects: [], traces: [] };
  const others = (name: string): readonly string[] => names.filter((other) => other !== name);
  const isWider = distanceOf(whole) !== distanceOf(judged);
  const differing = names.filter(
    (name) =>
      hasUnusualValue(name, whole.differences) ||
      (isWider && distanceOf(compareWithout(others(name), seen, standard)) > distanceOf(judged)),
  );
  const all = isWider && differing.length === 0 ? names : differing;
  const known = all.length === 0 ? [] : [...leases, ...countersIn(whole.differences.extra, locks, path, seen.polled)];
  const { traces = [], suspects = [] } = Object.groupBy(all, (name) => (known.includes(name) ? 'traces' : 'suspects'));
  return { whole, judged, facts, names, locks, suspects, traces };
}

/** The positions of the steps that have succeeded on a later try, the customer's own or that of the harness. */
const retriedIn = ({ steps, secondTry }: Observation): readonly number[] => [
  ...withoutPolls(steps).flatMap(({ attempts, outcome }, at) => (attempts > 1 && outcome === 'ok' ? at : [])),
  ...(secondTry?.told.outcome === 'ok' ? [secondTry.at] : []),
];

function suspectedNames(seen: Observation, whole: Differences, { baseline, rulings }: Standard): readonly string[] {
  const logs = logsOfDeliveries(seen, finalState(baseline.states)).filter((name) => !rulings.isNamed(name));
  const ofReads = (seen.changedByReads ?? []).filter((name) => !rulings.isIgnored(name));
  // A table whose rows point at objects has records, also if it is called `versions`.
  const pointing = danglingIn(whole).flatMap(({ table }) => (isLog(table) ? [] : table));
  // One question about a table covers its columns.
  const isOfLog = (name: string): boolean => logs.some((table) => name.startsWith(`${table}.`));
  const all = [...suspectsIn([...seen.effects, ...baseline.states.flat()]), ...ofReads, ...logs];
  return all.filter((name) => !rulings.isNamed(name) && !pointing.includes(name) && !isOfLog(name));
}

function compareWithout(names: readonly string[], seen: Observation, standard: Standard): Comparison {
  const { baseline, rulings, written, tolerance } = standard;
  const tables = { isWritten: (table: string) => written.includes(table), isNamed: rulings.isNamed, tolerance };
  const leftOut = new Set([...names, ...(seen.durations ?? [])]);
  const isLeftOut = (name: string): boolean => leftOut.has(name);
  const effects = leftOut.size === 0 ? seen.effects : leavingOut(seen.effects, isLeftOut);
  const usual = leftOut.size === 0 ? baseline : baselineWithout(baseline, isLeftOut);
  const { compared, differences } = compare(seen.steps, effects, usual, tables);
  return { compared, differences: { ...differences, ...goingOnIn(seen.steps, effects, usual) } };
}

export const baselineWithout = ({ states, path, ...rest }: Baseline, isLeftOut: IsLeftOut): Baseline => ({
  ...rest,
  states: states.map((state) => leavingOut(state, isLeftOut)),
  path: pathWithout(path, isLeftOut),
});

/** Without its count of tries, a job that waits for the next one looks as if it had never begun. */
function hasIgnoredTries(job: Effect, { path }: Differences, { ignored }: Rulings): boolean {
  const heads = [`${job.table}.`, `${ignoreKeyOf(job.table)}.`];
  const isIgnored = ignored.some((key) =>
    heads.some((head) => key.startsWith(head) && countsTries(key.slice(head.length))),
  );
  return isIgnored && path.some(({ forms }) => forms.length > 1 && isAmong(job, forms.slice(0, 1)));
}

/** In a row that differs in other columns too, a suspected one adds nothing to the distance. */
function hasUnusualValue(name: string, { unfamiliar, missing, path }: Differences): boolean {
  return unfamiliar.some(({ table, cells }) => {
    const column = name.startsWith(`${table}.`) ? name.slice(table.length + 1) : '';
    const usual = [...missing, ...formsOn(path)].filter((form) => form.table === table && form.cells.size > 0);
    return usual.length > 0 && usual.every((form) => form.cells.get(column) !== cells.get(column));
  });
}

/** A row that is still on its way has counted a try, or noted an error, in a way that no fault-free form has. */
function hasCountedTry(
  effects: readonly Effect[],
  { extra, unfamiliar }: Differences,
  forms: readonly Form[],
  suspects: readonly string[],
): boolean {
  const isNoise = (name: string): boolean => suspects.includes(name) && !countsTries(name.slice(name.indexOf('.')));
  const usual = leavingOut(forms, isNoise);
  const familiar = extra.filter((one) => !unfamiliar.includes(one));
  const unusual = leavingOut(effects, isNoise).filter((effect) => !isAmong(effect, usual));
  return leavingOut(unusual, (name) => suspects.includes(name)).some((rest) => isAmong(rest, familiar));
}

export function withoutSuspects(effects: readonly Effect[], { isNamed }: Rulings): readonly Effect[] {
  const names = suspectsIn(effects);
  return leavingOut(effects, (name) => names.includes(name) && !isNamed(name));
}
