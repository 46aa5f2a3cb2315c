/**
 * Explores programs as journeys. Their steps are the requests on the clients' links, and they were told what the
 * proxies passed back. An exit code matters without faults, where a test that fails may have left out steps.
 */

import { nameOfPart, partOf, withoutPart } from '../../../checkers/effects/index.ts';
import type { RequestView } from '../../../core/contracts/links.ts';
import { idLengths } from '../../../core/evidence/journeys.ts';
import { defined } from '../../../core/util/defined.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { ExploreOptions } from '../../plan/index.ts';
import { learningCalmMs, openStage, patienceMsOf, type Run, setUp, type watchFirstContact } from '../../runs/index.ts';
import { type Reads, readsOf } from '../reads.ts';
import type { Customer, JourneySource, Visit } from '../source.ts';
import { Abandoned } from './abandoned.ts';
import { watchSlowStarts } from './downtime.ts';
import { noticeOnFixtures, questionsOnParts } from './fixtures.ts';
import { Forms } from './forms.ts';
import { Gate } from './gate.ts';
import { arrive, type LaunchPlace, launch } from './launch.ts';
import { mayStillRemove } from './outline.ts';
import { Pace } from './pace.ts';
import { watchPolling } from './polling.ts';
import { namedReads, seenReads } from './reads.ts';
import { type SeenStep, stepsOf } from './steps.ts';
import { fittingFor, setUpSuite } from './suites/in-run.ts';
import type { Command } from './suites/index.ts';
import { withTimeOuts } from './suites/playwright-wrapper.ts';
import { contactIn, type Known, type KnownPart, learnParts, passed, toldIn } from './told.ts';
import { Watch } from './watch.ts';

export { kindOfForm } from './forms.ts';
export { stepOfCopy, toldBy } from './steps.ts';
export { commandsIn } from './suites/index.ts';
export { whatNames } from './suites/whole.ts';

/** Test runners give a hook 2 s or more. */
const hookLeastMs = 1500;
const pollMs = 20;
/** Not the `timeout=5` of a line of code that a failed test prints. */
const timeOut = /timed out|timeout of \d+ ?ms|timeout \d+ms exceeded|Failed: Timeout|TimeoutError|ReadTimeout/i;

/** `readBack`: the paths of further reads. */
export function commandSource(
  commands: readonly Command[],
  readBack: readonly string[],
  checkContact: Place['checkContact'],
  lane?: ExploreOptions['lane'],
): JourneySource {
  const known = new Map(commands.map((one): [string, Known] => [one.name, { ...one, parts: new Map() }]));

  const ofSuite = commands[0]?.setUp;
  return {
    journeys: [...known.keys()],
    checksEverything: false,
    notices: [
      ...commands.flatMap(({ notice }) => notice ?? []),
      ...(ofSuite === undefined
        ? []
        : [`the tests of ${ofSuite.name} run once for each fresh system, and get no trials`]),
    ],
    async open(run, deployment) {
      const isStartSlow = watchSlowStarts(run);
      await setUp(run, deployment);
      const usual = await fittingFor(run, commands[0]?.argv ?? [], deployment, lane);
      const fitting = { ...usual, variables: { ...usual.variables, ...(await deployment.standIns.openToCommands()) } };
      await setUpSuite(run, fitting, ofSuite);
      const stage = await openStage(run, deployment, () => Promise.reject(new Error('a command has no performer')));
      let visits = 0;
      const nextKey = (): string =>
        run.idPrefix + (visits++).toString(36).padStart(idLengths.key - idLengths.prefix, '0');
      const gates: Gate[] = [];
      const shared = { run, stage, fitting, isPolling: watchPolling(run), isStartSlow };
      // This rule comes before that of the seams, and before all faults.
      run.links.addRule({ id: 'fixtures', decide: (request) => gates.at(-1)?.decide(request) });
      run.links.onTraffic((record) => gates.at(-1)?.note(record));
      return {
        stage,
        isSparing: () => gates.at(-1)?.isSparing === true,
        arrive: (journey, signal) =>
          arrive({ ...shared, key: nextKey() }, known.get(journey) as Known, readBack, signal),
        visit(journey, customer) {
          const place = { ...shared, readBack, key: nextKey(), gates, checkContact, part: partOf(journey) };
          return visit(place, known.get(withoutPart(journey)) as Known, customer);
        },
      };
    },
  };
}

interface Place extends LaunchPlace {
  readonly readBack: readonly string[];
  readonly part: number;
  readonly checkContact: ReturnType<typeof watchFirstContact>;
  /** Of the commands that have not ended. All but the last wait before their clean-up. */
  readonly gates: Gate[];
}

function newPart({ config }: Run): KnownPart {
  const forms = new Forms();
  const abandoned = new Abandoned();
  const pace = new Pace(config.opDeadlineMs, (sent) => forms.steady(abandoned.mark(stepsOf(sent), sent), false));
  return { abandoned, forms, pace, lateMs: 0, expectedErrors: new Set() };
}

async function waitWhile({ clock, signal }: Run, holds: () => boolean, limitMs: number): Promise<void> {
  const beganAt = clock.now();
  while (holds() && !signal.aborted && msOf(clock.now() - beganAt) < limitMs) await clock.sleep(pollMs);
}

/** After the first run of a command: a clean-up is known by what has gone once the system is quiet. */
async function awaitRemoval({ run, stage }: Place, command: Known, { surveyed }: Gate): Promise<void> {
  if (!mayStillRemove(surveyed)) return;
  const beganAt = run.clock.now();
  await waitWhile(run, () => mayStillRemove(surveyed), learningCalmMs.cold);
  await stage.activity.untilQuiet(stage.horizonMs, run.signal);
  if (!mayStillRemove(surveyed)) command.lateRemovalMs = msOf(run.clock.now() - beganAt);
}

async function visit(place: Place, command: Known, customer: Customer): Promise<Visit> {
  const { run, stage, readBack, key, part, gates } = place;
  const { name } = command;
  const { beforeStep, isFaultFree, mayAbandon, setAside, isDismissed } = customer;
  const known = command.parts.get(part) ?? newPart(run);
  command.parts.set(part, known);
  const { pace, abandoned } = known;
  const id = key.padEnd(idLengths.id, '0');
  const ids = new Map([['id', id]]);
  const readsAfter = (views: readonly RequestView[], steps: readonly SeenStep[]): Reads =>
    readsOf(stage, [...namedReads(readBack, id), ...seenReads(views, steps)], steps, ids);
  const hold = async (step: string, views: readonly RequestView[]): Promise<void> => {
    // Otherwise the effects of an abandoned request would be taken for those of the next step.
    const isEarly = (): boolean => watch.openBefore(views.at(-1) as RequestView).some((one) => abandoned.has(one));
    await waitWhile(run, isEarly, patienceMsOf(stage.horizonMs));
    await beforeStep?.(step, async () => readsAfter(views, []));
  };
  const watch: Watch = new Watch(run, beforeStep && hold);
  const gate = new Gate({
    part,
    outline: command.outline ?? new Map(),
    stage,
    signal: run.signal,
    watch,
    setAside: setAside && (() => setAside(ids)),
    outlast: (other) =>
      run.clock.sleep(
        1.25 * Math.max(command.parts.get(other)?.lateMs ?? 0, other > 1 ? (command.lateRemovalMs ?? 0) : 0),
      ),
  });
  gates.push(gate);
  const beganAt = run.clock.now();
  let hasEnded = false;
  const executing = launch(place, command, {
    variables: withTimeOuts(
      isFaultFree ? pace.faultFreeDeadlineMs : pace.neededMs,
      (customer.isFirst && customer.compileMs) || 0,
    ),
    signal: run.signal,
    deadlineMs: isFaultFree ? pace.faultFreeDeadlineMs : pace.deadlineMs,
    elapsedMs: () => watch.ownMs - pace.excusedMs(watch, customer.compileMs),
    mayBeEnded: () => !isFaultFree && (pace.onlyWaits(watch) || (!known.hasCleanUp && isDismissed?.() === true)),
  }).finally(() => {
    hasEnded = true;
  });
  const waits = await Promise.race([executing.then(() => false), gate.reached.promise.then(() => true)]);
  if (waits) known.hasCleanUp = true;
  stage.activity.markChanged();
  const { sent } = watch;
  const steps = stepsOf(sent, known.usualSteps);
  if (isFaultFree) known.usualSteps = steps.map((step) => step.name);
  if (isFaultFree && mayAbandon && (waits || (await executing).isSuccess)) abandoned.learn(steps, sent, mayAbandon);
  const seen = known.forms.steady(abandoned.mark(steps, sent), isFaultFree === true);
  const ran = { run, command, known, customer, gate, seen, sent, watch };
  const overAt = run.clock.now();
  const always = {
    onDone(): void {
      known.lateMs = Math.max(known.lateMs, msOf(stage.activity.changedAt - overAt));
    },
    mayRetry: false,
    leadMs: msOf((gate.surveyed[0]?.request.receivedAt ?? overAt) - beganAt),
    subject: { title: nameOfPart(name, part), journey: key, words: [] },
    ids,
    // Reads are learned from earlier customers, whose data the clean-up has removed.
    ...(!waits && { reads: readsAfter(watch.views, seen) }),
  };
  const end = async (isAsExpected: boolean): Promise<Visit> => {
    const hasWaitedLong = isAsExpected && msOf(run.clock.now() - overAt) > hookLeastMs;
    const hasGivenUp = hasEnded;
    gate.release();
    const executed = await executing;
    if (isFaultFree && beforeStep === undefined) pace.learn(watch, executed.isSuccess);
    if (isFaultFree && command.outline === undefined) await awaitRemoval(place, command, gate);
    await gate.close().finally(() => {
      watch.stop();
      gates.splice(gates.indexOf(gate), 1);
    });
    if (isFaultFree && !run.signal.aborted) await place.checkContact(run, contactIn(ran, executed));
    const hasTimedOut =
      hasWaitedLong &&
      (hasGivenUp || executed.lastLines.some((line) => timeOut.test(line))) &&
      !executed.lastLines.some((line) => line.includes('AssertionError'));
    const isExcused = pace.passes && (hasTimedOut || (!isFaultFree && gate.failedElsewhere !== undefined));
    const told = toldIn(ran, isExcused ? passed : executed);
    return {
      ...always,
      ...told,
      ...(isFaultFree && learnParts(ran)),
      questions: [...(told.questions ?? []), ...questionsOnParts(name, gate, waits ? readBack : [])],
      ...defined({ notice: part === 1 ? noticeOnFixtures(name, gate, waits) : undefined }),
    };
  };
  return waits ? { ...always, ...toldIn(ran, passed), cleanUp: end } : end(false);
}
