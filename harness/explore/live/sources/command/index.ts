/**
 * Explores programs as journeys. Their steps are the requests on the clients' links, and they were told what the
 * proxies passed back. An exit code matters without faults, where a test that fails may have left out steps.
 */

import path from 'node:path';
import type { RequestView } from '../../../../../core/contracts/links.ts';
import type { Question } from '../../../../../core/evidence/exploration.ts';
import { idLengths } from '../../../../../core/evidence/journeys.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { type ToldStep, workloadOf } from '../../../../load/index.ts';
import { openStage, type Run, runFiles, type Stage, setUp } from '../../../../run/index.ts';
import { testFailed } from '../../../logic/index.ts';
import { type Executed, execute } from '../execute.ts';
import { type Reads, readsOf } from '../reads.ts';
import type { Customer, JourneySource, Visit } from '../source.ts';
import { Forms } from './forms.ts';
import { Pace } from './pace.ts';
import { namedReads, seenReads } from './reads.ts';
import { failedPageData, type SeenStep, stepsOf, withExpectedErrors } from './steps.ts';
import type { Command } from './suites/index.ts';
import { Watch } from './watch.ts';

export { kindOfForm } from './forms.ts';
export { toldBy } from './steps.ts';
export { commandsIn } from './suites/index.ts';

/** What is known of a command, across the instances of the system. */
interface Known extends Command {
  readonly expectedErrors: Set<string>;
  readonly forms: Forms;
  pace?: Pace;
}

/** `readBack`: the paths of further reads. */
export function commandSource(commands: readonly Command[], readBack: readonly string[]): JourneySource {
  const known = new Map(
    commands.map((one): [string, Known] => [one.name, { ...one, expectedErrors: new Set(), forms: new Forms() }]),
  );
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
      return {
        stage,
        isSparing: () => false,
        visit(journey, customer) {
          const key = run.idPrefix + (visits++).toString(36).padStart(idLengths.key - idLengths.prefix, '0');
          return visit({ run, stage, readBack, key }, known.get(journey) as Known, customer);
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
}

async function visit({ run, stage, readBack, key }: Place, command: Known, customer: Customer): Promise<Visit> {
  const { name, argv, isOfSuite } = command;
  const { beforeStep, isFaultFree } = customer;
  command.pace ??= new Pace(run.config.opDeadlineMs, (sent) => command.forms.steady(stepsOf(sent), false));
  const { pace } = command;
  const id = key.padEnd(idLengths.id, '0');
  const ids = new Map([['id', id]]);
  const readsAfter = (views: readonly RequestView[], steps: readonly SeenStep[]): Reads =>
    readsOf(stage, [...namedReads(readBack, id), ...seenReads(views, steps)], steps, ids);
  const watch = new Watch(run, beforeStep && ((step, views) => beforeStep(step, async () => readsAfter(views, []))));
  const log = path.join(run.directory, runFiles.clientLog);
  const url = stage.surroundings.addresses.get(run.target.clientRole)?.url ?? '';
  const executed = await execute(argv, {
    log,
    // A proxy that the environment names would take the requests to loopback elsewhere.
    variables: { ...command.variables, SEAMPROOF_ID: id, SEAMPROOF_URL: url, no_proxy: '*', NO_PROXY: '*' },
    signal: run.signal,
    deadlineMs: pace.deadlineMs,
    elapsedMs: () => watch.ownMs,
    mayBeEnded: () => !isFaultFree && pace.onlyWaits(watch),
  }).finally(watch.stop);
  stage.activity.markChanged();
  const { sent, views } = watch;
  const seen = command.forms.steady(stepsOf(sent), isFaultFree === true);
  if (isFaultFree && beforeStep === undefined) pace.learn(watch, executed.isSuccess);
  const isBrowser = sent.some(({ loadedAs }) => loadedAs !== undefined);
  const hasSeenFailure = isBrowser && !isFaultFree && !executed.isSuccess && pace.passes;
  const all = [...seen, ...(hasSeenFailure ? failedPageData(sent, seen) : [])];
  const steps = withExpectedErrors(all, command.expectedErrors, customer).map(
    (step): ToldStep =>
      step.outcome === 'no answer' && !isBrowser && !command.isOneTest ? { ...step, mayEndTest: true } : step,
  );
  const failedExit = questionOn(command, executed, run);
  const isIdle = sent.length === 0 && !(isOfSuite && executed.isSuccess && isFaultFree);
  return {
    steps: hasSeenFailure ? withFailedTest(steps, pace.firstOddOf(steps)) : steps,
    mayRetry: false,
    subject: { title: name, journey: key, words: [] },
    ids,
    reads: readsAfter(views, seen),
    ...defined({
      isOfSuite,
      failedExit,
      mistake: isIdle
        ? `it ${inWords(executed, run)} without a request to a published port or to $SEAMPROOF_URL; its output is in ${log}`
        : undefined,
      firstError: executed.isSuccess || isIdle ? undefined : `the command ${inWords(executed, run)}`,
    }),
  };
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
