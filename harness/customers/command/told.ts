/** What one run of a command has shown: what it was told, how it has ended, and which parts it has. */

import path from 'node:path';
import { nameOfPart, testFailed } from '../../../checkers/effects/index.ts';
import { clipped } from '../../../core/evidence/excerpts.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { defined } from '../../../core/util/defined.ts';
import { type Contact, type Run, runFiles } from '../../runs/index.ts';
import { isStoreRole } from '../../system/index.ts';
import type { Executed } from '../execute.ts';
import type { Customer, Visit } from '../source.ts';
import type { Abandoned } from './abandoned.ts';
import { failureOf } from './failed-test.ts';
import { onlyStores, partsMax, questionOnStores } from './fixtures.ts';
import type { Forms } from './forms.ts';
import type { Gate } from './gate.ts';
import { isToStore, type Outline, outlineOf } from './outline.ts';
import type { Pace } from './pace.ts';
import { failedPageData, isPageData, type SeenStep, type Sent, withExpectedErrors } from './steps.ts';
import type { Command } from './suites/index.ts';
import { questionsOnSteps } from './unconfirmed.ts';
import type { Watch } from './watch.ts';

/** What is known of a command, across the instances of the system. */
export interface Known extends Command {
  /** Absent: no run has shown it yet. */
  outline?: Outline;
  partCount?: number;
  /** How long after the command's end its clean-up has removed the data. */
  lateRemovalMs?: number;
  readonly parts: Map<number, KnownPart>;
}

export interface KnownPart {
  /** A run has gone on after this part. */
  hasCleanUp?: true;
  readonly expectedErrors: Set<string>;
  readonly abandoned: Abandoned;
  readonly forms: Forms;
  readonly pace: Pace;
  /** The names of the steps in its last run without faults. */
  usualSteps?: readonly string[];
  /** For so long its work has gone on after its last step, as on a timer. */
  lateMs: number;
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
  readonly watch: Pick<Watch, 'bodyOf'>;
}

export const passed: Executed = { isSuccess: true, exit: '0', how: 'ended with 0', lastLines: [] };

export function toldIn(ran: Ran, executed: Executed): Omit<Visit, 'mayRetry' | 'subject' | 'ids'> {
  const { run, command, known, customer, gate, sent } = ran;
  const { isOfSuite } = command;
  const { isFaultFree } = customer;
  const { pace } = known;
  const failedSetUp = sent.length === 0 ? gate.failedElsewhere : undefined;
  const seen = failedSetUp === undefined ? ran.seen : [failedSetUp];
  const isBrowser = sent.some(({ loadedAs }) => loadedAs !== undefined);
  const hasSeenFailure = isBrowser && !isFaultFree && !executed.isSuccess && pace.passes;
  const all = [...seen, ...(hasSeenFailure ? failedPageData(sent, seen) : [])];
  const steps = withExpectedErrors(all, known.expectedErrors, isFaultFree).map(
    (step): ToldStep =>
      step.outcome === 'no answer' && !isBrowser && !command.isOneTest ? { ...step, mayEndTest: true } : step,
  );
  const responses = isFaultFree ? responsesInWords(ran, executed) : [];
  const failure = [inWords(executed, run), ...responses].join('; ');
  const failedExit =
    questionOn(command, executed, failure, run) ?? (sent.length > 0 ? questionOnStores(command.name, gate) : undefined);
  const mayDoNothing = isOfSuite && executed.isSuccess && isFaultFree && !gate.hasMade;
  const isIdle = sent.length === 0 && failedSetUp === undefined && !mayDoNothing;
  const awaited = sent.filter(
    (one) =>
      !seen.some((step) => step.isAbandoned && step.outcome !== 'no answer' && step.receivedAt === one.receivedAt),
  );
  return {
    hasPassed: executed.isSuccess,
    questions: questionsOnSteps(command.name, steps, isBrowser),
    steps: hasSeenFailure ? withFailedTest(steps, pace.firstOddOf(steps)) : steps,
    ...defined({
      isOfSuite,
      failedExit,
      failedTest: failureOf(executed, awaited, run.secrets),
      mistake: isIdle ? whyIdle(ran, executed) : undefined,
      firstError: executed.isSuccess || isIdle ? responses[0] : `the command ${failure}${whereUrlPoints(run)}`,
    }),
  };
}

/** A login's response has its token under any name, or none. */
const mayBeToken = /(?=[\w+/=.-]*\d)(?=[\w+/=.-]*[a-z])[\w+/=.-]{8,}/gi;

/**
 * What may explain why a command has failed: its last request, and before that the first that got a server's error.
 * `curl -f` prints no body, and a script may go on with a missing id.
 */
export function responsesInWords(
  { run, sent, watch }: Pick<Ran, 'run' | 'sent' | 'watch'>,
  { isSuccess }: Pick<Executed, 'isSuccess'>,
): readonly string[] {
  const got = (one: Sent): string => {
    const body = clipped(run.secrets.shown(watch.bodyOf(one), 'strict').replace(mayBeToken, '***'));
    return one.status === undefined ? 'got no response' : `got ${one.status}${body && ` ${body}`}`;
  };
  const last = isSuccess ? undefined : sent.findLast((one) => !isPageData(one));
  const broken = sent.find((one) => (one.status ?? 0) >= 500 && one.name !== last?.name && !isPageData(one));
  return [
    ...(broken ? [`${broken.name} ${got(broken)}`] : []),
    ...(last ? [`its last request, ${last.name}, ${got(last)}`] : []),
  ];
}

export function contactIn({ run, command, gate, seen }: Ran, executed: Executed): Contact {
  const requests = gate.surveyed.map(({ request }) => request);
  const toStores = requests.filter((one) => isToStore(one) || one.protocol === 'smtp').length;
  return {
    name: command.name,
    argv: command.argv,
    failure: executed.isSuccess ? undefined : inWords(executed, run),
    toServices: requests.length - toStores,
    toStores,
    hasServerError: seen.some(({ outcome, status }) => outcome === 'no answer' || Number(status) >= 500),
  };
}

function whyIdle({ run, gate, customer }: Ran, executed: Executed): string {
  if (customer.isFaultFree && executed.isSuccess && gate.parts === 0 && gate.fixtures.size > 0)
    return `it ${onlyStores}`;
  const lacks =
    gate.surveyed.length > 0 ? 'before its first step' : 'without a request to a published port or to $SEAMPROOF_URL';
  return `it ${inWords(executed, run)} ${lacks}${whereUrlPoints(run)}; its output is in ${path.join(run.directory, runFiles.clientLog)}`;
}

/** Takes a run without faults, when it has ended. */
export function learnParts({ command, gate, seen }: Ran): Partial<Visit> {
  // A cold server may have kept it from its later steps.
  if (seen.some(({ outcome, status }) => outcome === 'no answer' && status === undefined)) return {};
  if (command.outline === undefined) {
    command.outline = outlineOf(gate.surveyed);
    if (command.outline.size > 0) return { isSurvey: true };
  }
  command.partCount ??= gate.parts;
  if (gate.parts > command.partCount)
    return { mistake: 'it has more fixtures between its steps than in its first run' };
  const laterParts = Array.from({ length: Math.min(gate.parts, partsMax) - 1 }, (_, at) =>
    nameOfPart(command.name, at + 2),
  );
  return laterParts.length > 0 ? { laterParts, isOfSuite: true } : {};
}

/** A page may show an error under the usual status and heading. Only the test has seen that. `odd`: see `Pace`. */
function withFailedTest(steps: readonly ToldStep[], odd: number): readonly ToldStep[] {
  return steps.map((step) => (step === steps.at(odd) && step.outcome === 'ok' ? { ...step, said: testFailed } : step));
}

const shownLines = 3;
const shownLengthMax = 300;

export function inWords({ isSuccess, how, lastLines }: Executed, { secrets }: Run): string {
  // The error stands above the frames of its stack.
  const lines = lastLines.filter((line) => !/^at |^Node\.js v/.test(line));
  // Jest ends with its totals, which don't say what has failed.
  const at = lines.findIndex((line) => line.startsWith('expect(received)'));
  const telling = at === -1 ? lines.slice(-shownLines) : lines.slice(at, at + shownLines);
  const output = isSuccess ? '' : secrets.shown(telling).join(' ⏎ ').replaceAll('\t', ' ').slice(-shownLengthMax);
  return `${how}${output && ` ("${output}")`}`;
}

/**
 * For the end of a failure's message. Among several services with published ports, `clientRole` may be a wrong guess.
 */
export function whereUrlPoints({ target, deploymentOptions }: Run): string {
  const hosts = target.project?.hostsOf?.(deploymentOptions.targetOptions ?? {});
  if (hosts === undefined) return '';
  const others = target.nodes(deploymentOptions).flatMap(({ name, role }) => {
    const port = hosts.get(name)?.published[0]?.port;
    return port === undefined || role === target.clientRole || isStoreRole(target, role)
      ? []
      : `${role} (localhost:${port})`;
  });
  return others.length === 0 ? '' : `; $SEAMPROOF_URL points at ${target.clientRole}, not at ${others.join(' or ')}`;
}

function questionOn(
  { name, isOfSuite }: Command,
  { isSuccess, exit }: Executed,
  failure: string,
  run: Run,
): Question | undefined {
  if (isSuccess) return undefined;
  const advice = exit === 'deadline' ? 'raise --op-deadline' : isOfSuite ? 'make it pass alone' : 'fix it';
  // An answer for one test must not stand for the others.
  const key = isOfSuite ? `exit-${exit}-of-${name}` : `exit-${exit}`;
  return {
    name: key,
    text: `without faults, ${name} ${failure}. So it may not get to all its steps; ${advice}, or ignore ${key} if that is expected${whereUrlPoints(run)}`,
  };
}
