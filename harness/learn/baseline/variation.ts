/**
 * What differs among the fault-free runs of a journey. Real applications have caches, counters and things that they
 * make once, so most of it is a question for the user, and no reason to refuse the journey.
 */

import {
  areSameState,
  briefly,
  countOf,
  type Effect,
  isOutside,
  isRecord,
  minus,
  tablesOf,
  withoutCodes,
  withoutPolls,
} from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import { errorsResult } from '../../../core/evidence/steps.ts';
import { kindOfForm } from '../../customers/index.ts';
import type { Masks } from '../effects/index.ts';
import { adviceOnOverlap, type CleanRun, type FaultFreeRuns } from './clean-run.ts';
import { filledOnFirstUse, madeOnce } from './first-use.ts';

const freshId = 'whatever must be unique needs a fresh id: t.id(…), or $SEAMPROOF_ID in a command';

/**
 * Why this run can't be used, if it has other steps than the first plain one. The warm-up may have further steps, as a
 * fixture that prepares something, but it must not be the only one that is served.
 */
export function whyOdd(name: string, run: CleanRun, warmUp: CleanRun, first: CleanRun): string | undefined {
  const lacksId = refusalsIn(run) > refusalsIn(warmUp);
  const [earlier, later] = [stepsIn(lacksId ? warmUp : first), stepsIn(run)];
  const [usual, own] = [lacksId ? warmUp : first, run].map(({ visit }) => withoutPolls(visit.steps));
  // An abandoned request has no answer to compare.
  const isOpen = (index: number): boolean =>
    usual?.[index]?.name === own?.[index]?.name && [usual, own].some((steps) => steps?.[index]?.isAbandoned);
  const at = [...earlier, ...later].findIndex((_, index) => earlier[index] !== later[index] && !isOpen(index));
  if (at === -1) return undefined;
  const advice = adviceOnOverlap(run.visit) || (lacksId ? `; ${freshId}` : '');
  const error = run.visit.firstError === undefined ? '' : ` (${run.visit.firstError})`;
  return `${name} differs without faults at step ${at + 1}: first ${earlier[at] ?? 'it had ended'}, then ${later[at] ?? 'it ended'}${error}${advice}`;
}

/** Why no trial of the journey could be judged. `outside`: the tables of the stand-ins. */
export function whyUnrepeatable(runs: FaultFreeRuns, masks: Masks, outside: readonly string[]): string | undefined {
  const { name, plain } = runs;
  const once = madeOnce(runs, masks);
  if (once.length > 0 && !masks.effectsOf(plain[0].changes).some(isRecord))
    return `the second run of ${name} has different effects from its first: it changes nothing in ${once.join(', ')}; ${freshId}`;
  const called = outside.find((table) =>
    masks.differ(plain.map(({ changes }) => changes.filter((change) => change.table === table))),
  );
  if (called === undefined) return undefined;
  const calls = plain.map(({ changes }) => masks.effectsOf(changes.filter(({ table }) => table === called)));
  const [first = [], other = []] = [calls[0], calls.find((one) => !areSameState(one, calls[0] ?? []))];
  const [gone, added] = [minus(first, other), minus(other, first)];
  const shown = (some: readonly Effect[], others: readonly Effect[]): string => briefly(some, others)[0] ?? 'none';
  const advice = first.length === other.length ? '' : '; if they can come later than the horizon, raise `horizon`';
  return `${name} differs without faults in its calls of ${called}: first ${shown(gone, added)}, then ${shown(added, gone)}${advice}`;
}

/** Also tells the masks to leave out what varies. */
export function questionsAbout(runs: FaultFreeRuns, masks: Masks): readonly Question[] {
  const { name, plain } = runs;
  const varying = masks.suspect(plain.map(({ changes }) => changes));
  const filledOnce = filledOnFirstUse(runs, masks);
  return [
    ...varying.map((what) => ({
      name: what,
      text: `${what} varies among the runs of ${name} without faults, so it is not compared`,
    })),
    ...(runs.reads?.late ?? []).map((what) => ({
      name: what,
      text: `${what} changes some time after the reads of ${name}, like a counter that is flushed from memory, so it is not compared`,
    })),
    ...(plain[0].visit.questions ?? []).filter((question) => !masks.isIgnored(question.name)),
    ...sentByTwo(plain[0], masks)
      .map(({ table, nodes }) => ({
        name: `${table} twice`,
        text: `without faults, ${name} leaves the same in ${table} twice, once from each of ${nodes.join(' and ')}; if replicas should share that work, they lack a lock`,
      }))
      .filter((question) => !masks.isIgnored(question.name)),
    ...madeOnce(runs, masks)
      .filter((what) => !filledOnce.includes(what))
      .map((what) => ({
        name: what,
        text: `only the first run of ${name} changes ${what}; if each should, it lacks a fresh id; if not, do that in \`setup\`, or ignore it`,
      })),
  ];
}

/** The equal outside effects that replicas have caused, as those do that all have the same timer. */
function sentByTwo({ changes, seams }: CleanRun, masks: Masks): readonly { table: string; nodes: readonly string[] }[] {
  const outside = masks.effectsOf(changes).filter(isOutside);
  return tablesOf(outside.filter((one) => countOf(one, outside) > 1)).flatMap((table) => {
    const sent = seams.filter(({ to, record }) => table.startsWith(`${to}/`) && record?.effect === 'applied');
    // Two mails differ in their ids and times.
    const alike = Map.groupBy(sent, ({ from, name, record }) =>
      [from, name, record?.protocol === 'smtp' || record?.requestDigest].join(),
    );
    const senders = [...alike.values()].map((same) =>
      [...new Set(same.map(({ record }) => record?.from ?? ''))].sort(),
    );
    return senders.flatMap((nodes) => (nodes.length > 1 ? { table, nodes } : [])).slice(0, 1);
  });
}

const stepsIn = ({ visit }: CleanRun): readonly string[] =>
  withoutPolls(visit.steps).map(
    ({ name, outcome, result }) =>
      `${withoutCodes(name)} → ${result === errorsResult || kindOfForm(result) ? result : outcome}`,
  );

export const toldIn = (run: CleanRun): string => stepsIn(run).join(', ');

const refusalsIn = ({ visit }: CleanRun): number => visit.steps.filter(({ outcome }) => outcome === 'refused').length;
