/**
 * Explores programs as journeys. Their steps are the requests on the clients' links, and they were told what the
 * proxies passed back. An exit code matters without faults, where a test that fails may have left out steps.
 */

import path from 'node:path';
import type { RequestView } from '../../../../../core/contracts/links.ts';
import type { Question } from '../../../../../core/evidence/exploration.ts';
import { idLengths } from '../../../../../core/evidence/journeys.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { type ToldStep, workloadOf } from '../../../../load/index.ts';
import { openStage, type Run, runFiles, type Stage, setUp } from '../../../../run/index.ts';
import { nameOfPart, partOf, testFailed, withoutPart } from '../../../logic/index.ts';
import { type Executed, execute } from '../execute.ts';
import { type Reads, readsOf } from '../reads.ts';
import type { Customer, JourneySource, Visit } from '../source.ts';
import { failureOf } from './failed-test.ts';
import { noticeOnFixtures, onlyStores, questionOnStores } from './fixtures.ts';
import { Forms } from './forms.ts';
import { Gate } from './gate.ts';
import { type Outline, outlineOf } from './outline.ts';
import { Pace } from './pace.ts';
import { namedReads, seenReads } from './reads.ts';
import { failedPageData, type SeenStep, type Sent, stepsOf, withExpectedErrors } from './steps.ts';
import type { Command } from './suites/index.ts';
import { Watch } from './watch.ts';

export { kindOfForm } from './forms.ts';
export { toldBy } from './steps.ts';
export { commandsIn } from './suites/index.ts';

/** What is known of a command, across the instances of the system. */
interface Known extends Command {
  /** Absent: no run has shown it yet. */
  outline?: Outline;
  partCount?: number;
  readonly parts: Map<number, KnownPart>;
}

interface KnownPart {
  readonly expectedErrors: Set<string>;
  readonly forms: Forms;
  readonly pace: Pace;
  /** For so long its work has gone on after its last step, as on a timer. */
  lateMs: number;
}

/** Test runners give a hook 2 s or more. */
const hookLeastMs = 1500;

/** `readBack`: the paths of further reads. */
export function commandSource(commands: readonly Command[], readBack: readonly string[]): JourneySource {
  const known = new Map(commands.map((one): [string, Known] => [one.name, { ...one, parts: new Map() }]));
  const name = commands.length > 1 ? 'suite' : (commands[0]?.name ?? '');
  return {
    workload: workloadOf(name, 'A command as the journey.', []),
    journeys: [...known.keys()],
    checksEverything: false,
    notices: commands.flatMap(({ notice }) => notice ?? []),
    async open(run, deployment) {
      await setUp(run, deployment);
      const stage = await openStage(run, deployment, () => Promise.reject(new Error('a command has no performer')));
      let visits = 0;
      const gates: Gate[] = [];
      // This rule comes before that of the seams, and before all faults.
      run.links.addRule({ id: 'fixtures', decide: (request) => gates.at(-1)?.decide(request) });
      run.links.onTraffic((record) => gates.at(-1)?.note(record));
      return {
        stage,
        isSparing: () => gates.at(-1)?.isSparing === true,
        visit(journey, customer) {
          const key = run.idPrefix + (visits++).toString(36).padStart(idLengths.key - idLengths.prefix, '0');
          const place = { run, stage, readBack, key, gates, part: partOf(journey) };
          return visit(place, known.get(withoutPart(journey)) as Known, customer);
        },
      };
    },
  };
}

interface Place {
  readonly run: Run;
  readonly stage: Stage;
  readonly readBack: readonly string[];
  readonly key: string;
  readonly part: number;
  /** Of the commands that have not ended. All but the last wait before their clean-up. */
  readonly gates: Gate[];
}

function newPart({ config }: Run): KnownPart {
  const forms = new Forms();
  const pace = new Pace(config.opDeadlineMs, (sent) => forms.steady(stepsOf(sent), false));
  return { forms, pace, lateMs: 0, expectedErrors: new Set() };
}

async function visit(place: Place, command: Known, customer: Customer): Promise<Visit> {
  const { run, stage, readBack, key, part, gates } = place;
  const { name, argv } = command;
  const { beforeStep, isFaultFree, setAside } = customer;
  const known = command.parts.get(part) ?? newPart(run);
  command.parts.set(part, known);
  const { pace } = known;
  const id = key.padEnd(idLengths.id, '0');
  const ids = new Map([['id', id]]);
  const readsAfter = (views: readonly RequestView[], steps: readonly SeenStep[]): Reads =>
    readsOf(stage, [...namedReads(readBack, id), ...seenReads(views, steps)], steps, ids);
  const watch = new Watch(run, beforeStep && ((step, views) => beforeStep(step, async () => readsAfter(views, []))));
  const log = path.join(run.directory, runFiles.clientLog);
  const url = stage.surroundings.addresses.get(run.target.clientRole)?.url ?? '';
  const gate = new Gate({
    part,
    outline: command.outline ?? new Map(),
    stage,
    signal: run.signal,
    watch,
    setAside: setAside && (() => setAside(ids)),
    outlast: (other) => run.clock.sleep(1.25 * (command.parts.get(other)?.lateMs ?? 0)),
  });
  gates.push(gate);
  const executing = execute(argv, {
    log,
    // A proxy that the environment names would take the requests to loopback elsewhere.
    variables: { ...command.variables, SEAMPROOF_ID: id, SEAMPROOF_URL: url, no_proxy: '*', NO_PROXY: '*' },
    signal: run.signal,
    deadlineMs: isFaultFree ? pace.faultFreeDeadlineMs : pace.deadlineMs,
    elapsedMs: () => watch.ownMs,
    mayBeEnded: () => !isFaultFree && pace.onlyWaits(watch),
  });
  const waits = await Promise.race([executing.then(() => false), gate.reached.promise.then(() => true)]);
  stage.activity.markChanged();
  const seen = known.forms.steady(stepsOf(watch.sent), isFaultFree === true);
  const ran = { run, command, known, customer, gate, seen, sent: watch.sent };
  const overAt = run.clock.now();
  const always = {
    onDone(): void {
      known.lateMs = Math.max(known.lateMs, msOf(stage.activity.changedAt - overAt));
    },
    mayRetry: false,
    subject: { title: nameOfPart(name, part), journey: key, words: [] },
    ids,
    // Reads are learned from earlier customers, whose data the clean-up has removed.
    ...(!waits && { reads: readsAfter(watch.views, seen) }),
  };
  const end = async (isAsExpected: boolean): Promise<Visit> => {
    const mayTimeOut = isAsExpected && msOf(run.clock.now() - overAt) > hookLeastMs;
    gate.release();
    const executed = await executing;
    if (isFaultFree && beforeStep === undefined) pace.learn(watch, executed.isSuccess);
    await gate.close().finally(() => {
      watch.stop();
      gates.splice(gates.indexOf(gate), 1);
    });
    const isExcused = pace.passes && (mayTimeOut || (!isFaultFree && gate.failedElsewhere !== undefined));
    return {
      ...always,
      ...toldIn(ran, isExcused ? passed : executed),
      ...(isFaultFree && learnParts(ran)),
      ...defined({ notice: part === 1 ? noticeOnFixtures(name, gate, waits) : undefined }),
    };
  };
  return waits ? { ...always, ...toldIn(ran, passed), cleanUp: end } : end(false);
}

/** One run of a command, at least until the end of the visited part. */
interface Ran {
  readonly run: Run;
  readonly command: Known;
  readonly known: KnownPart;
  readonly customer: Customer;
  readonly gate: Gate;
  readonly sent: readonly Sent[];
  readonly seen: readonly SeenStep[];
}

const passed: Executed = { isSuccess: true, exit: '0', how: 'ended with 0', lastLines: [] };

function toldIn(ran: Ran, executed: Executed): Omit<Visit, 'mayRetry' | 'subject' | 'ids'> {
  const { run, command, known, customer, gate, sent } = ran;
  const { isOfSuite } = command;
  const { isFaultFree } = customer;
  const { pace } = known;
  const failedSetUp = sent.length === 0 ? gate.failedElsewhere : undefined;
  const seen = failedSetUp === undefined ? ran.seen : [failedSetUp];
  const isBrowser = sent.some(({ loadedAs }) => loadedAs !== undefined);
  const hasSeenFailure = isBrowser && !isFaultFree && !executed.isSuccess && pace.passes;
  const all = [...seen, ...(hasSeenFailure ? failedPageData(sent, seen) : [])];
  const steps = withExpectedErrors(all, known.expectedErrors, customer).map(
    (step): ToldStep =>
      step.outcome === 'no answer' && !isBrowser && !command.isOneTest ? { ...step, mayEndTest: true } : step,
  );
  const failedExit =
    questionOn(command, executed, run) ?? (sent.length > 0 ? questionOnStores(command.name, gate) : undefined);
  const mayDoNothing = isOfSuite && executed.isSuccess && isFaultFree && !gate.hasMade;
  const isIdle = sent.length === 0 && failedSetUp === undefined && !mayDoNothing;
  return {
    steps: hasSeenFailure ? withFailedTest(steps, pace.firstOddOf(steps)) : steps,
    ...defined({
      isOfSuite,
      failedExit,
      failedTest: failureOf(executed, sent, run.secrets),
      mistake: isIdle ? whyIdle(ran, executed) : undefined,
      firstError: executed.isSuccess || isIdle ? undefined : `the command ${inWords(executed, run)}`,
    }),
  };
}

function whyIdle({ run, gate, customer }: Ran, executed: Executed): string {
  if (customer.isFaultFree && executed.isSuccess && gate.parts === 0 && gate.fixtures.size > 0)
    return `it ${onlyStores}`;
  const lacks =
    gate.surveyed.length > 0 ? 'before its first step' : 'without a request to a published port or to $SEAMPROOF_URL';
  return `it ${inWords(executed, run)} ${lacks}; its output is in ${path.join(run.directory, runFiles.clientLog)}`;
}

/** Takes a run without faults, when it has ended. */
function learnParts({ command, gate, seen }: Ran): Partial<Visit> {
  // A cold server may have kept it from its later steps.
  if (seen.some(({ outcome, status }) => outcome === 'no answer' && status === undefined)) return {};
  if (command.outline === undefined) {
    command.outline = outlineOf(gate.surveyed);
    if (command.outline.size > 0) return { isSurvey: true };
  }
  command.partCount ??= gate.parts;
  if (gate.parts > command.partCount)
    return { mistake: 'it has more fixtures between its steps than in its first run' };
  const laterParts = Array.from({ length: gate.parts - 1 }, (_, at) => nameOfPart(command.name, at + 2));
  return laterParts.length > 0 ? { laterParts, isOfSuite: true } : {};
}

/** A page may show an error under the usual status and heading. Only the test has seen that. `odd`: see `Pace`. */
function withFailedTest(steps: readonly ToldStep[], odd: number): readonly ToldStep[] {
  return steps.map((step) => (step === steps.at(odd) && step.outcome === 'ok' ? { ...step, said: testFailed } : step));
}

const shownLines = 3;
const shownLengthMax = 300;

function inWords({ isSuccess, how, lastLines }: Executed, { secrets }: Run): string {
  // The error stands above the frames of its stack.
  const telling = lastLines.filter((line) => !/^at |^Node\.js v/.test(line)).slice(-shownLines);
  const output = isSuccess ? '' : secrets.shown(telling).join(' ⏎ ').slice(-shownLengthMax);
  return `${how}${output && ` ("${output}")`}`;
}

function questionOn({ name, isOfSuite }: Command, executed: Executed, run: Run): Question | undefined {
  const { isSuccess, exit } = executed;
  if (isSuccess) return undefined;
  const advice = exit === 'deadline' ? 'raise --op-deadline' : isOfSuite ? 'make it pass alone' : 'mend it';
  // An answer for one test must not stand for the others.
  const key = isOfSuite ? `exit-${exit}-of-${name}` : `exit-${exit}`;
  return {
    name: key,
    text: `without faults, ${name} ${inWords(executed, run)}, so it may not get to all its steps; ${advice}, or ignore ${key} if that is expected`,
  };
}
