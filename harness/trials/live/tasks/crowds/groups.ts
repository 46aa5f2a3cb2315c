/** Screens several trials at once. Each is either cleared, or left for a try of its own. */
import assert from 'node:assert';
import { isLog, tablesOf } from '../../../../../checkers/effects/index.ts';
import type { DueGroup } from '../../../verdict/index.ts';
import {
  type Examples,
  groupWith,
  type JudgedCustomer,
  readOddly,
  recordLate,
  type Task,
  watchForExamples,
} from '../../attempt/index.ts';
import { attemptOf, type Lane } from '../lane.ts';
import { type Crowded, makeAndLook, recordAttempt, recordCrowd, recordTry } from './harms.ts';

export async function* screen(lane: Lane, { trials }: DueGroup): Task {
  const { recorder, load, options } = lane;
  const [first = assert.fail('a group has trials')] = trials;
  const needless = load?.whyNot(first);
  if (needless !== undefined) return recorder.add({ is: 'untried', trial: first, as: needless });
  options.status?.('trials');
  const members = trials.map((trial) => attemptOf(lane, { trial, retries: false }));
  const { learned } = attemptOf(lane, { trial: first, retries: false });
  const planned = members.map(({ trial }) => trial);
  const group = groupWith(planned, learned, trials.length);
  const watched: { examples?: Examples | undefined } = {};
  const play: typeof group.play = async (crowd, context) => {
    watched.examples = await watchForExamples(context, planned);
    return group.play(crowd, context);
  };
  let crowded: Crowded;
  try {
    crowded = yield* makeAndLook(lane, { ...group, play }, first);
  } finally {
    watched.examples?.stop();
  }
  const { look, faults, ends, harms, isWell, beganMs } = crowded;

  const customerOf = (trial: string): JudgedCustomer | undefined => {
    const { customer: key, missed } = faults.find(({ name }) => name === trial) ?? {};
    return look.customers.find(({ customer }) => missed === undefined && customer.key === key);
  };
  // Such a customer was only a bystander. If all were, the next group would be no better.
  const passedOver = faults.flatMap(({ name, isPassedOver }) => (isPassedOver ? name : []));
  const hit = passedOver.length === trials.length ? trials : trials.filter((trial) => !passedOver.includes(trial));
  const asExpected = hit.filter((trial) => hasPassed(lane, crowded, customerOf(trial)));
  const context = isWell ? await lane.instances.open() : undefined;
  const read =
    context &&
    (await readOddly(
      context,
      asExpected.flatMap((trial) => customerOf(trial) ?? []),
    ));
  if (context && read) recordLate(context, read.late);
  const odd = hit.filter((trial) => !asExpected.includes(trial) || read?.odd.some((one) => one === customerOf(trial)));
  const { strays, crowd } = look.observed;
  // No customer owns the rows of a table that is only summed. And a log is right if it fits each customer.
  const owned = tablesOf(look.customers.flatMap(({ changes }) => changes));
  const allFit = look.customers.every(({ finding, suspects }) => finding === undefined && suspects.length === 0);
  const uncertain = (crowd.uncertain ?? []).filter((table) => !allFit || (owned.includes(table) && !isLog(table)));
  const areRowsClear = [...look.ofAll, ...look.inexact, ...strays, ...uncertain].length === 0;
  // Without the odd ones, the shared numbers of the others may be exact. So those get another group.
  const isClean = isWell && ends.every(({ how }) => how === 'killed');
  const inDoubt = isClean && (areRowsClear || odd.length > 0) ? odd : hit;
  recordCrowd(lane, 'group', crowded, { trials, inDoubt, harms });
  for (const member of areRowsClear
    ? members.filter(({ trial: { name } }) => hit.includes(name) && !inDoubt.includes(name))
    : []) {
    const { name } = member.trial;
    const { seen, customer, changes } = customerOf(name) as JudgedCustomer;
    const isOwn = (request: { readonly receivedAt: number }): boolean =>
      crowded.crowd.owners.of(request).includes(customer.key);
    await watched.examples?.take({ trial: member.trial, changes, seams: learned.seams, isOwn });
    const ids = faults.flatMap((fault) => (fault.name === name ? fault.id : []));
    // To repeat one that ends a node itself would cut the timers of others again.
    const timers = ends.length === 0 && { hasTimersFromMs: crowded.playedMs };
    const number = recordAttempt(lane, name, seen, { beganMs, suspects: [], ...timers }, ids);
    Object.assign(crowded.owners.get(customer.key) ?? {}, member, { number });
    recordTry(lane, name, (recorder.nowMs - beganMs) / hit.length);
  }
  if (!isWell) yield 'reset';
}

/** Its fault has hit it, and its ending is the expected one beyond any doubt. */
function hasPassed({ rehearsed, load }: Lane, { crowd }: Crowded, judged: JudgedCustomer | undefined): boolean {
  if (judged === undefined || judged.finding !== undefined || judged.suspects.length > 0) return false;
  const { key, journey, outcome, isAnswerUnknown, mistake } = judged.customer;
  // Only alone does it get a second try, and only there can its command's own check be judged.
  if (outcome !== 'served') return false;
  // Only alone does it show the seams of a compensation.
  const added = rehearsed?.owners ? crowd.owners.sightings.writesAddedBy(key, rehearsed.owners) : [];
  if (added.some((name) => load?.isNewWrite?.(name))) return false;
  // In a total, its loss could cancel the double of another.
  const hasUsualWrites = [...(rehearsed?.writes?.get(journey) ?? [])].every(
    ([table, usual]) =>
      crowd.writesOf(key, table).length === (tablesOf(judged.seen.effects).includes(table) ? usual : 0),
  );
  return hasUsualWrites && !isAnswerUnknown && mistake === undefined && !judged.seen.crowd?.isAged;
}
