/**
 * A crowd has harmed a customer in a way that no trial does alone. It is repeated on a fresh copy, and so is a twin
 * without its faults, since stock also runs out by itself. Then its faults are halved while the harm keeps coming.
 */
import assert from 'node:assert';
import { type Ending, isAbsence, wouldBeInvalid } from '../../../../../core/evidence/exploration.ts';
import {
  type Entry,
  entriesOf,
  type Harm,
  missesAgedRows,
  repairedIn,
  sortOf,
  spoiltLaterIn,
  unexplainedIn,
  unrepeatedIn,
} from '../../../verdict/index.ts';
import { type CrowdAttempt, groupWith, type Task } from '../../attempt/index.ts';
import { confirmedByKnownFile } from '../keep.ts';
import { attemptOf, type Lane } from '../lane.ts';
import { makeAndLook, recordCrowd, recordHarm, recordWithoutFaults, unplaced } from './harms.ts';

type Faults = Entry<'crowded'>['faults'];

const repeatsMax = 2;
/** Each may cost two new copies. */
const halvingsMax = 3;

export async function* repeatCrowd(lane: Lane, number: number): Task {
  const { log } = lane.recorder;
  const first = entriesOf(log, 'crowded')[number] ?? assert.fail(`there was a crowd ${number}`);
  const news = unexplainedIn(log, number, lane.options.isKnown).filter((harm) => !recordIfKnown(lane, first, harm));
  if (news.some(({ ending }) => isAbsence(ending))) await lane.unserved.beforeRepeat(lane, number);
  // Our own kills and customers repair things too. So time alone must do so as well, in its trial or in a repeat.
  const isServed = (harm: Harm): boolean => lane.unserved.areServed(number, harm);
  const wasRepairedAlone = ({ ending }: Harm): boolean =>
    !wouldBeInvalid(ending) && first.inDoubt.includes(ending.trial) && repairedIn(log).includes(ending.trial);
  const unknown = news.filter((harm) => !(isServed(harm) && wasRepairedAlone(harm)));
  const isSpoiltByAgeing = missesAgedRows(log) && !missesAgedRows(log.slice(0, log.indexOf(first)));
  const mayBeRepaired = (harm: Harm): boolean =>
    isServed(harm) || (isSpoiltByAgeing && isAbsence(harm.ending) && harm.ending.customer !== undefined);
  // Customers who have come after the faults can't be repeated without all of those.
  const grave = unknown.filter(
    (harm) => (wouldBeInvalid(harm.ending) && first.purpose !== 'control') || mayBeRepaired(harm),
  );
  let again: readonly Harm[] = [];
  const isRepaired = (harm: Harm): boolean => grave.includes(harm) && !again.includes(harm) && mayBeRepaired(harm);
  const isDue = (made: number): boolean =>
    grave.some((harm) => !again.includes(harm) && !(made > 0 && isRepaired(harm)));
  /** What the last repetition that showed a harm has waited for. Its twin must wait as long. */
  let watched: readonly Harm[] = [];
  for (let made = 0; made < repeatsMax && isDue(made); made += 1) {
    // A double may be the work of a slow sweeper, which happened to run during the first crowd. If that has changed
    // the rows of a trial too, the trial's repetition will name the fault more exactly.
    const mayBeLate = made > 0 && spoiltLaterIn(log) === undefined;
    const awaited = grave.filter((harm) => mayBeLate && harm.ending.kind === 'doubled' && !again.includes(harm));
    const recurred = yield* recurringWith(lane, first, first.faults, grave, awaited);
    if (recurred.some((harm) => !again.includes(harm))) watched = awaited;
    again = [...new Set([...again, ...recurred])];
  }
  const withoutFaults = again.length === 0 ? [] : yield* recurringWith(lane, first, [], again, watched);
  const confirmed = again.filter((harm) => !withoutFaults.includes(harm));
  const needed = confirmed.length === 0 ? [] : yield* halved(lane, first, confirmed);

  const where = lane.instances.options.canReset ? 'on a fresh copy' : 'on the same system';
  const proof = { isConfirmed: true, confirmedBy: `it came again ${where}, and not in a twin without faults` };
  const [inVain, unrepeated] = ['repeating the fault did not confirm it', 'the fault was not repeated'];
  const company = first.purpose === 'group' && { besides: 'it needs concurrent customers' };
  for (const harm of unknown.filter((one) => !isRepaired(one)))
    if (withoutFaults.includes(harm)) await recordWithoutFaults(lane, harm, true);
    else if (confirmed.includes(harm)) record(lane, first, needed, harm, { ...proof, ...company });
    else record(lane, first, first.faults, harm, seenOnce(first, harm, grave.includes(harm) ? inVain : unrepeated));
}

/**
 * Returns whether it is. Among many customers a harm is known whichever fault came before it, so no repeat could make
 * it fail the run. A recheck takes nothing for known.
 */
function recordIfKnown(lane: Lane, first: Entry<'crowded'>, harm: Harm): boolean {
  const { isKnown, isKnownAt } = lane.options;
  const { customers: _, ...alone } = harm.ending;
  const { trial } = alone;
  if (first.purpose !== 'storm' || isKnownAt === undefined || !isKnown?.(harm.ending, trial)) return false;
  const isConfirmed = wouldBeInvalid(alone) && isKnownAt(trial) && isKnown({ ...alone, isConfirmed: true }, trial);
  const why = 'the storm was not repeated, since this harm is known';
  const unrepeated = { ...seenOnce(first, harm, why), confirmedBy: why };
  record(lane, first, first.faults, harm, isConfirmed ? confirmedByKnownFile : unrepeated);
  return true;
}

/** For a run that ends early. The trials of a group's harms are still due alone, so those say nothing yet. */
export function recordUnrepeated(lane: Lane): void {
  const { log } = lane.recorder;
  for (const number of unrepeatedIn(log)) {
    const first = entriesOf(log, 'crowded')[number] as Entry<'crowded'>;
    if (first.purpose === 'group') continue;
    for (const harm of unexplainedIn(log, number))
      record(lane, first, first.faults, harm, seenOnce(first, harm, 'the run ended before a repetition was over'));
  }
}

/** `confirmedBy`: why it is not confirmed. */
function seenOnce({ purpose }: Entry<'crowded'>, { ending }: Harm, confirmedBy: string): Partial<Ending> {
  const besides = 'it was seen once, among many customers';
  return wouldBeInvalid(ending) ? { isConfirmed: false, confirmedBy, besides } : purpose === 'group' ? { besides } : {};
}

function record(lane: Lane, first: Entry<'crowded'>, faults: Faults, harm: Harm, result: Partial<Ending>): void {
  const { journey } = harm.ending;
  // One trial alone would form no group.
  const whole = first.purpose === 'group' && lane.repeat({ name: '', journey });
  recordHarm(lane, { ...harm, ending: { ...harm.ending, ...result, ...whole } }, causeOf(first, faults, harm, result));
}

/** Those of `harms` that come on a fresh copy with these faults. It outlasts the system's timers for `awaited`. */
async function* recurringWith(
  lane: Lane,
  first: Entry<'crowded'>,
  faults: Faults,
  harms: readonly Harm[],
  awaited: readonly Harm[] = [],
): Task<readonly Harm[]> {
  const { instances, load } = lane;
  const [trial = ''] = first.trials;
  const purpose = faults.length > 0 ? 'repetition' : 'twin';
  const ids = faults.map(({ id }) => id);
  const attempt: CrowdAttempt =
    first.purpose === 'group'
      ? groupWith(
          faults.map(({ name }) => attemptOf(lane, { trial: name, retries: false }).trial),
          attemptOf(lane, { trial, retries: false }).learned,
          first.trials.length,
        )
      : { purpose, hasFaults: true, play: async (crowd) => (await load?.play(trial, crowd, ids)) ?? [] };
  if (instances.options.canReset) yield 'reset';
  // A twin is waited for and probed just as long, or it would show less.
  const isPatient = harms.some(({ ending }) => !wouldBeInvalid(ending));
  const awaits = awaited.map(({ ending }) => sortOf(ending));
  const crowded = yield* makeAndLook(lane, { ...attempt, purpose, hasFaults: true, isPatient, awaits }, trial);
  recordCrowd(lane, purpose, crowded);
  // Nothing else would tell of a node that has died only here.
  for (const harm of crowded.harms.filter((one) => isNewDeath(one, first)))
    if (purpose === 'twin') await recordWithoutFaults(lane, harm);
    else record(lane, first, faults, harm, seenOnce(first, harm, 'it came only while another harm was repeated'));
  if (!crowded.isWell) yield 'reset';
  const repeats = (again: Ending, before: Ending): boolean =>
    sortOf(again) === sortOf(before) && (purpose === 'twin' || wouldBeInvalid(again) || !wouldBeInvalid(before));
  return harms.filter(({ ending }) => crowded.harms.some((one) => repeats(one.ending, ending)));
}

const isNewDeath = ({ ending }: Harm, { harms }: Entry<'crowded'>): boolean =>
  ending.kind === 'died' && !harms.some((one) => one.ending.id === ending.id);

async function* halved(lane: Lane, first: Entry<'crowded'>, harms: readonly Harm[]): Task<Faults> {
  let { faults } = first;
  for (let made = 0; made < halvingsMax && faults.length > 1; made += 1) {
    const middle = Math.ceil(faults.length / 2);
    const before = faults;
    for (const half of [before.slice(0, middle), before.slice(middle)])
      if (faults === before && (yield* recurringWith(lane, first, half, harms)).length === harms.length) faults = half;
    if (faults === before) break;
  }
  return faults;
}

/** `undefined`: it is the trial of that customer, or of that storm. */
function causeOf(
  { purpose }: Entry<'crowded'>,
  faults: Faults,
  { ending: { journey, customer } }: Harm,
  { isConfirmed }: Partial<Ending>,
): Parameters<typeof recordHarm>[2] {
  if (purpose === 'storm' || (purpose === 'group' && !isConfirmed && customer !== undefined)) return undefined;
  if (purpose === 'control')
    return { name: `${journey}: after the faults`, failures: [unplaced('several', 'customers come after the faults')] };
  const failures = faults.map(({ failure }) => failure);
  const names = [...new Set(faults.map(({ name }) => name.replace(`${journey}: `, '')))];
  if (purpose === 'group' || faults.length <= 2) return { name: `${journey}: ${names.join(' + ')}`, failures };
  const inWords = `one of the faults from ${faults[0]?.id} to ${faults.at(-1)?.id} hits`;
  const [nemesis = '', other] = names;
  return {
    name: `${journey}: ${other ? 'several faults' : nemesis}`,
    failures: [unplaced(other ? 'several' : nemesis, inWords)],
  };
}
