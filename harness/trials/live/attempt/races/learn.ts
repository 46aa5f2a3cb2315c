/** Learns the orders of a race: how it ends when its actors come one after the other, alone, or not at all. */

import {
  type Answers,
  answerOf,
  areSameState,
  type Change,
  type Order,
  stepInWords,
  withoutPolls,
} from '../../../../../checkers/effects/index.ts';
import type { StandInCall } from '../../../../../core/contracts/stand-ins.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Visit } from '../../../../customers/index.ts';
import {
  awaitCalm,
  awaitCheck,
  forgetLastRun,
  isUnrepeatable,
  Lateness,
  type Learned,
  type Learning,
  type Masks,
  pauseMsOf,
  problemOf,
  Unrepeatable,
  withNames,
} from '../../../../learn/index.ts';
import {
  isSentTwice,
  type Race,
  type Side,
  seamOfActor,
  serialSchedulesOf,
  type Trace,
  traceIn,
} from '../../../../plan/index.ts';
import { learningCalmMs } from '../../../../runs/index.ts';
import { recordLate } from '../late.ts';
import { readChanges } from '../look.ts';
import type { Attempt, AttemptContext, Orders } from '../types.ts';
import { awaitDelayedWork } from './delayed-work.ts';
import { numberedIn } from './numbers.ts';
import { rememberingRoute } from './stand-in-memory.ts';
import { visitInRace } from './visit.ts';

interface OrderRun {
  readonly visit: Visit;
  readonly told: Answers;
  readonly changes: readonly Change[];
  /** After the set-up. */
  readonly before: readonly Change[];
  readonly calls: readonly StandInCall[];
  readonly trace: Trace;
  readonly holds: boolean;
}

/** A check that looks at everything has failed, and would fail in all later trials. */
export class CheckBrokenForGood extends Unrepeatable {}

/**
 * A request that is sent twice changes nothing that is compared, or is a webhook with no steady place in the journey.
 */
export class NoRace extends Unrepeatable {}

/** Adds the journeys with `t.race`, or why they were dropped. `orders` gets theirs. */
export async function withRaces(
  context: AttemptContext,
  learning: Learning,
  isWanted: (journey: string) => boolean,
  orders: Map<Race, Orders>,
): Promise<Learning> {
  const journeys = [...learning.journeys];
  const doubts = [...learning.doubts];
  const questions = [...learning.questions];
  for (const [name, actors] of [...learning.racing].filter(([journey]) => isWanted(journey))) {
    try {
      const { own, ...learned } = await learnJourney(context, name, actors);
      orders.set(learned.race, own);
      journeys.push(await withLines(context, learned));
      for (const what of own.varying)
        questions.push({
          name: what,
          text: `${what} varies among the serial runs of ${name}, so it is not compared`,
        });
    } catch (error) {
      if (!isUnrepeatable(error)) throw error;
      doubts.push(`the race of ${name} can't be judged: ${error.message}`);
      if (!(await forgetLastRun(context))) throw new Unrepeatable(doubts.join('; '));
    }
  }
  await context.instance.system.lines?.end();
  return { ...learning, journeys, doubts, questions };
}

/** By a run of its own, which may fail because of the hooks. */
async function withLines(context: AttemptContext, learned: Learned & { readonly race: Race }): Promise<Learned> {
  const { instance } = context;
  const { lines } = instance.system;
  if (lines?.hasHooks !== true) return learned;
  try {
    await lines.watch(instance, learned.name, () => runOrder(context, learned, learned.race, [0, 1]));
  } catch (error) {
    if (!isUnrepeatable(error) || !(await forgetLastRun(context))) throw error;
    return learned;
  }
  return (await lines.locate([learned]))[0] ?? learned;
}

async function learnJourney(
  context: AttemptContext,
  name: string,
  actors: Race['actors'],
): Promise<Learned & { readonly race: Race; readonly own: Orders }> {
  const none: Trace = { requests: [], durationMs: 0, gapMs: 0 };
  const blank: Learned = {
    name,
    seams: [],
    unsteady: [],
    steps: [],
    states: [],
    path: [],
    hasCheck: false,
    repeatable: [],
    pauseMs: 0,
    runMs: 1000,
  };
  const unknown: Race = { journey: name, actors, traces: [none, none] };
  const lateness = new Lateness();
  const warmUp = await runOrder(context, blank, unknown, [0, 1], lateness);
  const learned = { ...blank, pauseMs: pauseMsOf(lateness), hasCheck: warmUp.visit.check !== undefined };
  const { orders, serial } = await learnOrders(context, learned, unknown);
  refuseRemembering(context, warmUp, serial[0]?.[0] as OrderRun);
  const race = { ...unknown, traces: serial.map(steadyTraceOf) as [Trace, Trace] };
  if (race.traces.some(({ requests }) => requests.length === 0))
    throw new Unrepeatable(
      'an actor makes the services send no request that the proxies can read; is it inside `withoutFaults`?',
    );
  const seams = ([0, 1] as const).flatMap((side) =>
    race.traces[side].requests.map((one) => seamOfActor(race, side, one)),
  );
  const states = orders.all.slice(0, 1).map(({ effects }) => effects);
  return { ...learned, race, own: orders, seams, states, steps: withoutPolls(warmUp.visit.steps) };
}

export async function learnOrders(
  context: AttemptContext,
  learned: Learned,
  race: Race,
): Promise<{ orders: Orders; serial: readonly (readonly OrderRun[])[] }> {
  const masks = context.masks.fork(isSentTwice(race));
  const isRepeat = race.repeated !== undefined;
  const run = (order: readonly Side[]): Promise<OrderRun> => runOrder(context, learned, race, order);
  const changesOf = (runs: readonly OrderRun[]): readonly (readonly Change[])[] => runs.map(({ changes }) => changes);
  const serial: OrderRun[][] = [];
  for (const { order } of serialSchedulesOf(race)) {
    const first = await run(order);
    if (order[0] === 0) refuseDependent(race, first);
    // Two customers do the same in either order.
    const isMirror = order[0] === 1 && race.second?.by === 'another customer';
    const runs = isMirror ? [first] : [first, await run(order)];
    // The masks of a journey mostly fit its double click. New ones need three runs.
    if (!isRepeat || masks.differ(changesOf(runs))) {
      runs.push(await run(order));
      masks.learn(changesOf(runs));
    }
    serial.push(runs);
  }
  // A token that is renewed within a second may stay the same, so the clock decides what a second click is told. That
  // must not decide between a note and a question, so such runs are refused only once they prove to change something.
  const mayBeNoRace = (runs: readonly OrderRun[]): boolean =>
    isSentTwice(race) &&
    !masks.differ(changesOf(runs)) &&
    new Set(runs.map(({ told }) => answerOf(told[0]))).size === 1;
  const deferred = serial.filter(mayBeNoRace);
  for (const runs of serial) if (!deferred.includes(runs)) refuseVarying(context, learned.name, runs, masks);
  const varying = [
    ...new Set(
      serial.flatMap((runs) => [...masks.suspect(changesOf(runs)), ...masks.maskedSums(changesOf(runs).flat())]),
    ),
  ];
  const alone = isSentTwice(race) ? [await run([0])] : [await run([0]), await run([1])];
  if (race.second?.by === 'another customer') refuseDependent(race, alone[0] as OrderRun);
  const own = [...serial.map(([first]) => first as OrderRun), ...alone].map(({ told, changes }) => ({
    told,
    effects: masks.effectsOf(changes),
  }));
  const mirrored = own.map(({ told: [a, b], effects }): Order => ({ told: [b, a], effects }));
  const nobody: Order = { told: [null, null], effects: masks.effectsOf(alone[0]?.before ?? []) };
  const all = [...own, ...(isSentTwice(race) ? mirrored : []), nobody];
  const hasCheck = [...serial.flat(), ...alone].every(({ holds }) => holds);
  if (own.every(({ effects }) => areSameState(effects, nobody.effects))) {
    const text = `its serial runs change nothing: ${toldInWords(all[0]?.told)}`;
    if (!isRepeat) throw refusal(context, text);
    const isAsEver = all[0]?.told[0]?.[0]?.status === race.repeated?.record?.status;
    throw isAsEver ? new NoRace(text) : new Unrepeatable(text);
  }
  for (const runs of deferred) refuseVarying(context, learned.name, runs, masks);
  const [setUp = '', other] = new Set([...serial.flat(), ...alone].map(({ visit }) => answerOf(visit.steps)));
  if (isRepeat && other !== undefined) {
    const text = 'it comes at another step of the journey each time';
    throw race.repeated?.from === clients ? new Unrepeatable(text) : new NoRace(text);
  }
  // A restore sets counters back, and what a double click numbers twice is doubled anyway.
  const numbered = numberedIn(race.second?.by === 'another customer' ? changesOf(serial.flat()) : []);
  return { orders: { all, masks, varying, numbered, setUp, hasCheck }, serial };
}

/**
 * A customer has got an empty answer to the first step, and the second may have needed more. Or the earlier steps of
 * another customer have spoilt those of the first, as by a login to the same account.
 */
function refuseDependent({ repeated, second }: Race, { told }: OrderRun): void {
  const isAsEver = (second?.by === 'the same customer' ? [repeated, second.step] : [repeated]).every(
    (seam, side) => told[side]?.[0]?.status === seam?.record?.status,
  );
  if (second !== undefined && !isAsEver) throw new Unrepeatable(`one after the other, they get ${toldInWords(told)}`);
}

function refuseVarying(context: AttemptContext, name: string, runs: readonly OrderRun[], masks: Masks): void {
  const [first] = runs as [OrderRun];
  const odd = runs.find(({ told }) => told.map(answerOf).join() !== first.told.map(answerOf).join());
  if (odd !== undefined)
    throw refusal(context, `its serial runs differ: first ${toldInWords(first.told)}, then ${toldInWords(odd.told)}`);
  if (masks.differ(runs.map(({ changes }) => changes.filter(({ kind }) => kind === 'call' || kind === 'mail'))))
    throw new Unrepeatable(`the serial runs of ${name} differ in their outside calls`);
}

function refuseRemembering(context: AttemptContext, first: OrderRun, second: OrderRun): void {
  const route = rememberingRoute(first.calls, second.calls);
  if (route === undefined || context.sameStart.obstacle !== undefined) return;
  throw new Unrepeatable(
    `the handler of ${route} remembers a run that a restore has undone, and so prevents effects; let the stand-in's \`idempotency\` recognise repeated requests, or let it tell orders apart by a t.id()`,
  );
}

function refusal({ sameStart: { obstacle } }: AttemptContext, text: string): Unrepeatable {
  const advice = `the stores are not restored, since ${obstacle}, so the journey must make what is raced for, with fresh ids`;
  return new Unrepeatable(obstacle === undefined ? text : `${text}; ${advice}`);
}

async function runOrder(
  context: AttemptContext,
  learned: Learned,
  race: Race,
  order: readonly Side[],
  lateness?: Lateness,
): Promise<OrderRun> {
  const attempt = { purpose: 'control', learned, retries: false, schedule: { race, order, points: [] } } as const;
  const run = (): Promise<OrderRun> => play(context, attempt, lateness).finally(() => context.instance.cleanUp());
  return race.repeated === undefined ? context.sameStart.around(run) : run();
}

async function play(
  context: AttemptContext,
  attempt: Attempt & Required<Pick<Attempt, 'schedule'>>,
  lateness: Lateness | undefined,
): Promise<OrderRun> {
  const { instance, changeLog, masks } = context;
  const { learned, schedule } = attempt;
  const isRepeat = schedule.race.repeated !== undefined;
  const { standIns } = instance.system;
  const [earlierCalls, earlierMistakes] = [standIns.calls.length, standIns.mistakes.length];
  let before: readonly Change[] = [];
  const atStart = async (): Promise<void> => {
    if (schedule.order.length === 1) before = await changeLog.read();
  };
  const { visit, played, missed } = await visitInRace(instance, learned, schedule, { atStart });
  const isWhole = !isRepeat && schedule.order.length === 2;
  const busy = isWhole ? undefined : await instance.settle();
  const problem = isWhole
    ? await problemOf(instance, visit, 'plain')
    : (standIns.mistakes[earlierMistakes] ?? busy?.text ?? missed ?? visit.mistake);
  await lateness?.untilComplete(instance.system.settler, async () => masks.compared(await changeLog.read()));
  if (schedule.race.repeated !== undefined) await awaitDelayedWork(instance, learned, schedule.race.repeated);
  await awaitCalm(instance, Math.max(isRepeat ? 0 : learningCalmMs.warm, learned.pauseMs));
  const { changes, late } = await readChanges(context, attempt, visit);
  recordLate(context, late);
  changeLog.close(lateness ? undefined : { owner: attempt, changes, ids: visit.ids });
  if (problem !== undefined || played === undefined)
    throw new Unrepeatable(`it fails one after the other: ${problem ?? missed}`);
  const isOwn = ({ table, key }: Change): boolean =>
    !late.some(({ change }) => change.table === table && change.key === key);
  const holds = !isRepeat || (await checkHolds(context, visit));
  const trace = traceIn(instance.seams.seen, ...played.first);
  const calls = standIns.calls.slice(earlierCalls);
  return {
    visit,
    changes,
    calls,
    trace,
    holds,
    told: played.told,
    before: withNames(before.filter(isOwn), visit.ids),
  };
}

async function checkHolds({ instance, source }: AttemptContext, visit: Visit): Promise<boolean> {
  if (!source.checksEverything) return ((await instance.seams.without(() => visit.check?.()))?.is ?? 'held') === 'held';
  const problem = await awaitCheck(instance, visit);
  if (problem !== undefined) throw new CheckBrokenForGood(`one after the other, ${problem}`);
  return true;
}

const toldInWords = (told: Answers | undefined): string =>
  (told ?? []).flatMap((steps) => steps?.slice(-1).map(stepInWords) ?? []).join(' and ');

/** Without the requests that only some runs have. */
function steadyTraceOf(runs: readonly OrderRun[]): Trace {
  const { trace } = runs.at(-1) as OrderRun;
  const requests = trace.requests.filter(({ key, occurrence }) =>
    runs.every((run) => run.trace.requests.some((one) => one.key === key && one.occurrence === occurrence)),
  );
  return { ...trace, requests };
}
