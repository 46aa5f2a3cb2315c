/**
 * Screen in groups, confirm alone. A group only clears trials: any that it leaves in doubt is made again by itself. A
 * harm in a group, a storm or the soak is no finding either. If no trial has it alone, that crowd is repeated.
 */
import { type Ending, isAbsence, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { type Standing, standingIn } from './endings.ts';
import { type IsKnown, knowingChance } from './known-harms.ts';
import { type Check, checksOf, type Entry, entriesOf, type Harm, type Log } from './log.ts';
import { type TrialState, trialsIn } from './trials.ts';

export interface DueGroup {
  readonly is: 'group';
  readonly trials: readonly string[];
}

const linkOf = ({ trial }: TrialState): string =>
  JSON.stringify(trial.failures.map(({ seam }) => [seam.from, seam.to]));

/** The trials on a link where a fault has caused an outage. They will probably cause it again. */
export function likelyOutagesIn(lane: Log, trials = trialsIn(lane)): readonly TrialState[] {
  const outages = standingIn(lane).flatMap(({ ending }) => (ending.kind === 'stuck' ? ending.id : []));
  const links = trials.filter(({ trial }) => trial.endings.some((id) => outages.includes(id))).map(linkOf);
  return trials.filter((one) => one.tries.length === 0 && links.includes(linkOf(one)));
}

const groupsIn = (lane: Log): readonly Entry<'crowded'>[] =>
  entriesOf(lane, 'crowded').filter(({ purpose }) => purpose === 'group');

/** The trials that a group has left for a try of their own. */
export const inDoubtIn = (lane: Log): ReadonlySet<string> => new Set(groupsIn(lane).flatMap(({ inDoubt }) => inDoubt));

/** `undefined`: this trial, which is due, is made alone. A group that has saved nothing halves the next of its key. */
export function groupAround(name: string, lane: Log, trials: readonly TrialState[]): DueGroup | undefined {
  const { group, sort, trial } = trials.find((one) => one.trial.name === name) ?? {};
  if (group === undefined) return undefined;
  const alike = trials.filter((one) => one.group?.key === group.key);
  // One kill or pause alone shows what a restart or a takeover changes by itself, and whether any node takes over.
  const tries = alike.flatMap((one) => one.tries).filter(({ missed }) => missed === undefined);
  if (sort !== 'loss' && !tries.some(({ isTakenOver }) => isTakenOver || sort === 'kill')) return undefined;
  const alone = new Set([...inDoubtIn(lane), ...likelyOutagesIn(lane, trials).map((one) => one.trial.name)]);
  const names = new Set(alike.map((one) => one.trial.name));
  // A kill or a pause costs as much in a group as alone.
  const clearedLeast = sort === 'loss' ? 1 : 2;
  const fruitless = groupsIn(lane).filter(
    ({ trials: all, inDoubt, faults }) =>
      names.has(all[0] ?? '') &&
      (faults.length < 2 || faults.filter((fault) => !inDoubt.includes(fault.name)).length < clearedLeast),
  );
  const members = alike
    .filter((one) => one.nextTry && one.tries.length === 0 && one.trial.journey === trial?.journey)
    .flatMap((one) => (alone.has(one.trial.name) ? [] : one.trial.name))
    .slice(0, group.size >> fruitless.length);
  return members.length > 1 && members.includes(name) ? { is: 'group', trials: members } : undefined;
}

/** The same thing is wrong, whatever else differs. */
export const sortOf = ({ harmed, kind }: Pick<Ending, 'harmed' | 'kind'>): string =>
  harmed === undefined || kind === 'stuck' ? kind : `${harmed.is} ${harmed.table}`;

/** Those of this crowd that no finding stands for. */
export function unexplainedIn(lane: Log, crowd: number, isKnown?: IsKnown): readonly Harm[] {
  const standing = standingIn(lane);
  const { harms = [], inDoubt = [] } = entriesOf(lane, 'crowded')[crowd] ?? {};
  const isOld = isKnown && knowingChance(lane, isKnown);
  const isExplained = ({ ending: harm }: Harm): boolean =>
    standing.some(({ ending, trial }) => {
      // A finding that doesn't fail the run must not hide another bug with the same harm.
      const isSettled = ending.ruling?.is === 'accepted' || (isOld?.(ending, trial) && !inDoubt.includes(trial));
      return ending.id === harm.id || (!isSettled && standsFor(ending, harm));
    });
  // Alone, the harness has judged such a trial by more. But that it was repaired there says nothing of this customer.
  const alone = trialsIn(lane).flatMap(({ trial }) => (inDoubt.includes(trial.name) ? trial : []));
  const repaired = repairedIn(lane);
  const isOfNotable = (harm: Ending): boolean =>
    alone.some(
      ({ name, endings, suspects }) =>
        (!harm.customer || name === harm.trial) &&
        (endings.length > 0 || suspects || (repaired.includes(name) && !(harm.customer && isAbsence(harm)))),
    );
  // A crowd has no second tries. But one has completed that very ending in a trial.
  const completed = entriesOf(lane, 'observed').map((one) => one.completed);
  const isHarmless = (harm: Ending): boolean => isOfNotable(harm) || completed.includes(harm.id);
  return harms.filter((harm) => !isExplained(harm) && (wouldBeInvalid(harm.ending) || !isHarmless(harm.ending)));
}

/** The trials whose own attempts were put right by time, or by ageing. */
export const repairedIn = (lane: Log): readonly string[] => [
  ...entriesOf(lane, 'repaired').map(({ trial }) => trial),
  ...trialsIn(lane).flatMap(({ trial }) => (trial.isAged ? trial.name : [])),
];

/** An ending that is only to review stands for none that fails the run, unless it comes without faults too. */
function standsFor(found: Ending, harm: Ending): boolean {
  const isOfSort = sortOf(found) === sortOf(harm);
  if (found.journey !== harm.journey || found.isOfTakeover) return false;
  if (!wouldBeInvalid(harm))
    return isOfSort || (harm.harmed !== undefined && found.harmed?.table === harm.harmed.table);
  // A second refund that came once without faults still needs a repeat to confirm it.
  if (wouldBeInvalid(found) && found.isConfirmed === false && 'withoutFaults' in crowdOf(found)) return false;
  return isOfSort && (wouldBeInvalid(found) || found.excuses?.[0]?.id === 'also-without-faults');
}

const crowdOf = ({ seen = {} }: Ending): object => Reflect.get(seen, 'crowd') ?? {};

/** The crowds whose harms still need a repeat. */
export function unrepeatedIn(lane: Log, isKnown?: IsKnown): readonly number[] {
  const repeated = checksOf(lane, 'crowd repeat').flatMap(({ check }) => ('crowd' in check ? check.crowd : []));
  return entriesOf(lane, 'crowded').flatMap(({ harms }, at) =>
    harms.length > 0 && !repeated.includes(at) && unexplainedIn(lane, at, isKnown).length > 0 ? at : [],
  );
}

/**
 * A crowd is repeated only once. So it is put off while one of `suspects` stands for any of its harms, since that may
 * still be withdrawn.
 */
export function crowdRepeat(lane: Log, isKnown?: IsKnown, suspects: readonly Standing[] = []): Check | undefined {
  const isOfSuspect = ({ ending: harm }: Harm): boolean =>
    suspects.some(({ ending }) => ending.id === harm.id || standsFor(ending, harm));
  const crowd = unrepeatedIn(lane, isKnown).find((at) => !entriesOf(lane, 'crowded')[at]?.harms.some(isOfSuspect));
  return crowd === undefined ? undefined : { is: 'crowd repeat', crowd };
}
