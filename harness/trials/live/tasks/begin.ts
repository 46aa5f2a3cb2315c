/** What comes before the first attempt: the system starts, the baselines are learned, and the trials are planned. */
import { isOpen } from '../../../../checkers/effects/index.ts';
import { counted } from '../../../../core/util/counted.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import {
  describeBlindSpots,
  isPossibleAt,
  journeyOf,
  type Learned,
  noticesOnForeignStores,
  precautionsFor,
  type Scope,
} from '../../../learn/index.ts';
import {
  changedSince,
  fillsBudget,
  gating,
  inOrder,
  isNamed,
  seamFinder,
  seamName,
  sharing,
} from '../../../plan/index.ts';
import { entriesOf, estimateIn, leftMsIn, waitingIn, widening } from '../../verdict/index.ts';
import { type AttemptContext, pausePointsOf } from '../attempt/index.ts';
import { expectedMsOf, planInWords } from './expected-time.ts';
import type { Lane } from './lane.ts';
import { limitsOf, spareLeastMs } from './limits.ts';
import { awaitNamedJobs, ownJobTrials } from './periodic.ts';
import { trialsOf } from './planner.ts';
import { repeatsOf } from './repeats.ts';
import { obstacleToLanes, scopeOf } from './scope.ts';
import { noticeOnUnsteadySeams, questionsOnUnsteadyWrites } from './unsteady-seams.ts';
import { type IsChosen, questionsOnUntested } from './untested.ts';
import { refuseSlowWork } from './waiting-work.ts';

export async function learnAndPlan(lane: Lane): Promise<void> {
  const { options, instances, recorder } = lane;
  const context = await instances.open();
  const { clock, startedAt, settler, state } = context.instance.system;
  const pace = { startMs: msOf(clock.now() - startedAt), horizonMs: settler.horizonMs };
  lane.startMs = pace.startMs;
  for (const text of noticesOnForeignStores(state, options.allowWrites === true)) recorder.notice(text);
  options.others?.started();
  const scope = scopeOf(lane, context, pace);
  await learn(lane, context, scope);
  const { invariants, changeLog } = context;
  await invariants?.requireKept(changeLog.first, changeLog.latest);
  if (invariants) recorder.notice(counted`${invariants.count} invariant[s] [is|are] checked after each trial`);
  lane.planner.expectedMsOf = (trial) =>
    expectedMsOf(trial, instances.journeys.find(({ name }) => name === trial.journey) as Learned, pace);
  await awaitNamedJobs(lane, await instances.open());
  if (lane.load === undefined) plan(lane, context, scope);
}

/** A load has no test that stands for another, and its budget is for the trials. */
const wholePlan = { isSuite: false, learnsAll: true, budgetMs: undefined, spareMs: undefined };

async function learn(
  { options, instances, recorder, planner, load }: Lane,
  context: AttemptContext,
  scope: Scope,
): Promise<void> {
  options.status?.('learn');
  const isWanted = (journey: string): boolean =>
    !options.skip.some((pattern) => isNamed({ name: `${journey}: race ` }, pattern));
  const { journeys, doubts, questions, racing, lessons } = await instances.learn(
    isWanted,
    load ? { ...scope, ...wholePlan } : scope,
  );
  for (const name of racing.keys()) if (!isWanted(name)) recorder.notice(`the race of ${name} is left out by --skip`);
  if (lessons.reading.length > 0)
    recorder.notice(`these tests write nothing, and are left out: ${lessons.reading.join(', ')}`);
  for (const text of lessons.undeclined) recorder.notice(text);
  for (const name of new Set(journeys.flatMap(({ readsOfCopy = [] }) => readsOfCopy)))
    recorder.notice(
      `${name} shows something else in each copy of the system, such as a build id, so each copy is compared with its own`,
    );
  if (load !== undefined) recorder.learning.show('a few customers at once');
  planner.lacksJourney = doubts.length > 0;
  const writing = journeys.filter(({ states }) => states.flat().length > 0);
  const blind = await describeBlindSpots(load && writing.length > 0 ? writing : journeys, context, instances.unread);
  const { leftOut, changedFiles } = lessons;
  const judging = await instances.open();
  recorder.add({
    is: 'learned',
    journeys: journeys.map((learned) => judging.oracle.withTables(journeyOf(learned))),
    masks: instances.masks.names,
    ...(leftOut.length > 0 && { testsLeftOut: leftOut }),
    ...defined({ change: changedFiles && { since: options.changed ?? '', ...changedFiles } }),
  });
  for (const [first] of instances.hasRecalled ? [] : journeys.flatMap((learned) => repeatsOf(judging, learned)))
    if (isOpen(first)) recorder.announce({ name: first.id, text: `found: without any fault, ${first.summary}` });
  recorder.ask(journeys.flatMap(({ reads }) => reads?.questions ?? []));
  for (const text of doubts) recorder.doubtAtOnce(text);
  for (const { text, preventsValid } of blind.remarks)
    if (preventsValid) recorder.doubtAtOnce(text);
    else recorder.notice(text);
  const isChosen: IsChosen = load?.isChosen ?? planner.isLeftIn;
  const untested = await questionsOnUntested({ ...context, journeys }, isChosen);
  recorder.ask([...questions, ...blind.questions, ...untested]);
  await refuseSlowWork(judging, untested);
}

function plan(lane: Lane, context: AttemptContext, scope: Scope): void {
  const { options, instances, recorder, planner } = lane;
  const { instance } = context;
  const all = instances.journeys;
  const ofAll = all.flatMap(({ seams }) => seams);
  planner.precautions = precautionsFor(instance.system, ofAll, options);
  const isPossible = isPossibleAt(instance.system, ofAll, (text) => recorder.notice(text));
  const { earlier, others, rechecking } = options;
  const described = entriesOf(recorder.log, 'learned').flatMap(({ journeys }) => journeys);
  if (rechecking !== undefined) planner.isBesidesOnly = widening(rechecking, described);
  const isChanged =
    earlier && changedSince(earlier, (journey) => all.find(({ name }) => name === journey)?.seams ?? []);
  const find = seamFinder(all);
  const possible = all.flatMap((learned) => trialsOf(learned, context)).filter(isPossible);
  const trials = inOrder([
    ...sharing(possible, find, { ...scope, isChosen: planner.isLeftIn }),
    ...ownJobTrials(lane, { ...context, journeys: all }),
  ]);
  const change = entriesOf(recorder.log, 'learned')[0]?.change;
  const { budgetMs, spareMs } = limitsOf(options);
  if (change !== undefined && budgetMs === undefined)
    planner.spareUntilMs = Math.max(spareMs, options.lane ? 0 : recorder.nowMs + spareLeastMs);
  const urgent =
    change === undefined
      ? planner.add(trials, isChanged)
      : planner.add(gating(trials, find), ({ isOfChange }) => isOfChange === true);
  for (const learned of all.filter(({ ofDecline }) => ofDecline === undefined)) {
    const notice = noticeOnUnsteadySeams(learned);
    if (notice !== undefined) recorder.notice(notice);
    recorder.ask(questionsOnUnsteadyWrites(learned, context, planner.isChosen));
  }
  noteSingleWorkers(lane, context);
  if (!fillsBudget(options) && options.only.length === 0 && change === undefined) noteSpareRaces(lane);
  const waiting = waitingIn(recorder.log);
  const changed = waiting.filter((name) => urgent.includes(name)).length;
  if (earlier && change === undefined)
    recorder.notice(
      `since the earlier exploration, ${changed} of ${waiting.length} trials are untried, changed or had an ending; they came first`,
    );
  const estimate = estimateIn(recorder.log);
  for (const text of planInWords(estimate, options)) recorder.announce({ name: text, text });
  if (waiting.length > 0)
    others?.offer({
      isGuess: false,
      leftMs: () => leftMsIn(recorder.log, recorder.nowMs, budgetMs, others.count),
      runsMs: 2 * all.reduce((sum, { runMs }) => sum + runMs, 0),
      obstacle: obstacleToLanes(instance.system),
    });
  planner.remarkOnChoice(false);
}

/** Only the plan of `harness test` adds a node, and can tell a job without a lease from a slow takeover. */
function noteSingleWorkers({ instances, planner, recorder }: Lane, { instance }: AttemptContext): void {
  for (const learned of instance.system.inject ? instances.journeys : [])
    for (const { job, seam, isUnqueued } of pausePointsOf(instance, learned))
      if (
        !isUnqueued &&
        instance.nodesOf(job.role) === 1 &&
        planner.isLeftIn({ name: `${learned.name}: pause-leader ${seamName(seam)}` })
      )
        recorder.notice(
          `${job.role} has one node, so this plan doesn't pause it; the plan of \`harness test\` adds a second one if it claims its work`,
        );
}

function noteSpareRaces({ planner, recorder }: Lane): void {
  const trials = [...planner.planned.values()];
  const races = [...new Set(trials.flatMap(({ schedule, overlap }) => schedule?.race ?? overlap ?? []))];
  const tried = races.filter(({ isSpare }) => !isSpare).length;
  if (tried < races.length)
    recorder.notice(
      `races are sampled: the likeliest ${tried} of ${races.length} pairs are tried; --budget adds the rest`,
    );
}
