/**
 * A few customers at once, before any fault. They show whether a journey can run beside itself, at which rate, and
 * which of its trials can share a group.
 */

import { deviationsIn, isOpen, parseLine, tablesOf } from '../../../../../checkers/effects/index.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Learned } from '../../../../learn/index.ts';
import type { Harm } from '../../../verdict/index.ts';
import { type Crowd, type CrowdAttempt, Sightings, type Task } from '../../attempt/index.ts';
import type { Lane } from '../lane.ts';
import type { Load, Rehearsal } from '../load.ts';
import { type Crowded, makeAndLook, recordCrowd, recordWithoutFaults } from './harms.ts';
import { remarkOn } from './loads.ts';
import { planLoad } from './plan.ts';
import { questionsOnVariation } from './variation.ts';

/** More browsers at once would only starve each other. */
const atOnce = { quick: 6, slow: 3, slowFromMs: 5000 };
/** A response waits so long for those of the others. That is well within a client's time-out. */
const inStepMs = 700;
/** Of what the rehearsal has achieved. Background work gets more, since its time includes the wait for a poll. */
const comfortable = { shareOfResponses: 0.3, shareOfWork: 0.5, ratePerSecondMax: 5 };

export async function* rehearseAndPlan(lane: Lane, load: Load): Task {
  const { instances, recorder, options } = lane;
  load.onLearned(await instances.open());
  options.status?.('rehearse');
  const rehearsed = (await ofFirstLane(lane, load)) ?? (yield* rehearse(lane, load));
  const { obstacle } = rehearsed;
  lane.rehearsed = rehearsed;
  if (obstacle !== undefined) recorder.notice(`customers come one at a time, because ${obstacle.text}`);
  if (!obstacle?.hasFixtures && (options.lane === undefined || (await load.screensStorms?.(rehearsed)))) {
    const clean = yield* withoutFaults(lane, 'control', (crowd) => load.before(crowd, rehearsed));
    remarkOn(lane, clean);
    for (const harm of clean.harms) await recordWithoutFaults(lane, harm);
  }
  planLoad(lane, load, await instances.open(), rehearsed);
}

/** All lanes then plan the same groups. It holds only for what that lane has learned. */
async function ofFirstLane({ options, instances }: Lane, load: Load): Promise<Rehearsal | undefined> {
  const first = options.lane && instances.hasRecalled ? await load.rehearsalOfFirstLane?.() : undefined;
  return first?.isClean ? { ...first, owners: new Sightings(first.owners?.data) } : undefined;
}

async function* rehearse(lane: Lane, load: Load): Task<Rehearsal> {
  const { journeys, fixtures } = lane.instances;
  const alone = { size: 1, writes: undefined, ratePerSecond: 0 };
  if (fixtures !== undefined) return { ...alone, obstacle: { text: fixtures, hasFixtures: true } };
  const isSlow = journeys.some(({ runMs }) => runMs > atOnce.slowFromMs);
  const size = Math.min(isSlow ? atOnce.slow : atOnce.quick, load.concurrency ?? atOnce.quick);
  const first = yield* withoutFaults(lane, 'rehearsal', (crowd) =>
    crowd.together(Math.max(size, Math.min(journeys.length, load.concurrency ?? journeys.length)), journeys),
  );
  const responsesMs = Math.max(1, first.playedMs - first.beganMs);
  const workMs = Math.max(responsesMs, first.workedMs - first.beganMs);
  const perMs = size * Math.min(comfortable.shareOfResponses / responsesMs, comfortable.shareOfWork / workMs);
  const rateOf = (share: number): number =>
    Math.min(comfortable.ratePerSecondMax, Number((1000 * perMs * share).toPrecision(2)));

  const withSteps = journeys.filter(({ steps }) => steps.length > 1);
  const inStep = async (crowd: Crowd): Promise<void> => {
    for (const journey of withSteps) await crowd.together(size, [journey]).finally(answerInStep(crowd));
  };
  const needsSecond = size > 1 && withSteps.length > 0 && problemIn(first, journeys) === undefined;
  const last = needsSecond ? yield* withoutFaults(lane, 'rehearsal', inStep) : first;
  const problem = problemIn(last, journeys);
  for (const harm of last.harms) if (!isMixUp(harm, last)) await recordWithoutFaults(lane, harm);
  if (problem === undefined) {
    const writes = writesIn(lane, first);
    const isUsual = ({ look, harms }: Crowded): boolean =>
      harms.length === 0 && look.customers.every(({ finding }) => finding === undefined);
    const isClean = writes !== undefined && lane.instances.crowding?.varying.size === 0 && [first, last].every(isUsual);
    // A script that polls or sleeps is slow alone too. Only what the others add to that is the system's limit.
    const aloneMs = maxOf([0, ...journeys.flatMap(({ seams }) => seams.map(({ atMs }) => atMs))]);
    const capacity = 1000 * Math.max(size / workMs, (size - 1) / Math.max(1, workMs - aloneMs));
    return { size, ratePerSecond: rateOf(1), capacity, owners: first.crowd.owners.sightings, writes, isClean };
  }
  const text =
    `without faults, but with several at once, ${problem}. Give each customer files and names of its own, as with ` +
    '$SEAMPROOF_ID or t.id(). If it has those, the system has a race or a limit, which `harness explore` can show';
  return { ...alone, ratePerSecond: rateOf(1 / size), obstacle: { text, hasFixtures: false } };
}

/** What varies among these customers is a question, and is not compared in any later crowd. */
async function* withoutFaults(
  lane: Lane,
  purpose: 'rehearsal' | 'control',
  come: (crowd: Crowd) => Promise<unknown>,
): Task<Crowded> {
  const { recorder, instances } = lane;
  const play: CrowdAttempt['play'] = (crowd) => come(crowd).then(() => []);
  const crowded = yield* makeAndLook(lane, { purpose, hasFaults: false, play }, '');
  recordCrowd(lane, purpose, crowded);
  const endings = crowded.look.customers.flatMap(({ finding }) => finding ?? []);
  const baselineOf = (journey: string): Learned => instances.journeys.find(({ name }) => name === journey) as Learned;
  const varying = questionsOnVariation(endings, baselineOf, instances.options.rulings);
  if (varying.length === 0) return crowded;
  recorder.ask(varying);
  for (const { name } of varying) instances.crowding?.varying.add(name);
  return { ...crowded, ...(await crowded.lookAgain()) };
}

function problemIn({ look, harms }: Crowded, journeys: readonly Learned[]): string | undefined {
  // What single customers get twice as well says nothing about several at once.
  const repeated = tablesOf(journeys.flatMap(({ repeats }) => repeats?.runs.flatMap(({ copies }) => copies) ?? []));
  const others = harms.filter(
    ({ ending }) => ending.harmed?.is !== 'doubled' || !repeated.includes(ending.harmed.table),
  );
  const complaint = look.customers.find(({ customer }) => customer.complaint)?.customer.complaint;
  const harm = others.find(({ ending }) => isOpen(ending) && (ending.kind !== 'review' || ending.excuses));
  return complaint?.text.replace('no longer', 'not') ?? harm?.ending.summary;
}

/** Customers who share a file are turned away, or one gets the rows that another lacks. The system is not to blame. */
function isMixUp({ ending }: Harm, { harms }: Crowded): boolean {
  const opposites = harms
    .flatMap((other) => deviationsIn(other.ending))
    .flatMap((one) =>
      one.startsWith('other') ? [] : one.replace(/^\w+/, (how) => (how === 'more' ? 'fewer' : 'more')),
    );
  const own = deviationsIn(ending);
  return ending.told !== 'success' || (own.length > 0 && own.every((one) => opposites.includes(one)));
}

/** See `Rehearsal`. */
function writesIn({ instances }: Lane, { look, crowd }: Crowded): Rehearsal['writes'] {
  const { observed, inexact, customers } = look;
  const sums = instances.crowding?.observer.sums.all.filter(({ kind }) => kind !== 'topic') ?? [];
  const counts = [...Map.groupBy(customers, ({ customer }) => customer.journey)].map(([journey, own]) => {
    const done = tablesOf(own[0]?.customer.learned.states.at(-1) ?? []);
    const tables = tablesOf(sums.map(({ usual }) => parseLine(usual))).filter((table) => done.includes(table));
    const usualAt = (table: string): number => {
      const [count = 0, other] = new Set(own.map(({ customer }) => crowd.writesOf(customer.key, table).length));
      return other === undefined ? count : 0;
    };
    return [journey, new Map(tables.map((table) => [table, usualAt(table)]))] as const;
  });
  const isClear = [...inexact, ...observed.unknown, ...observed.strays].length === 0;
  return isClear && counts.every(([, own]) => ![...own.values()].includes(0)) ? new Map(counts) : undefined;
}

/**
 * Lets all customers have their responses at the same moment, as the end of a pause does. Runs that share a cookie jar
 * then get in each other's way now, and not first under a fault. Returns the function that ends this.
 */
function answerInStep(crowd: Crowd): () => void {
  const { plane, clock } = crowd.instance.system;
  let waiting: (() => void)[] = [];
  const release = (round: typeof waiting): void => {
    if (round === waiting) waiting = [];
    for (const pass of round) pass();
  };
  const choose = (): Promise<undefined> =>
    new Promise((resolve) => {
      const round = waiting;
      if (round.push(() => resolve(undefined)) >= crowd.running) release(round);
      else void clock.sleep(inStepMs).then(() => release(round));
    });
  return plane.addRule({
    id: 'in-step',
    decide: ({ edge, purpose, loadedAs }) =>
      edge.from === clients && purpose === 'work' && loadedAs === undefined
        ? { label: 'in-step', does: 'lose-response', choose }
        : undefined,
  });
}
