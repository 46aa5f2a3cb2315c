/**
 * Explores a program as the journey. Its steps are the requests on the clients' links, and it was told what the proxies
 * passed back. Its exit code matters only without faults: a test that fails then may have left out steps.
 */

import path from 'node:path';
import type { Delivered, RequestView } from '../../../../core/contracts/links.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import { copyLabel, type TrafficRecord } from '../../../../core/evidence/index.ts';
import { idLengths } from '../../../../core/evidence/journeys.ts';
import { defined } from '../../../../core/util/defined.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { StepOutcome } from '../../../journeys/definition.ts';
import { errorsResult } from '../../../journeys/host/expected-errors.ts';
import { isRead } from '../../../journeys/is-read.ts';
import { workloadOf } from '../../../journeys/workload.ts';
import type { Run } from '../../run.ts';
import { setUp } from '../../stage/in-thread.ts';
import { openStage } from '../../stage/index.ts';
import { runFiles } from '../../stored/files.ts';
import { namedReads, seenReads } from './command-reads.ts';
import { type Executed, execute } from './execute.ts';
import { type Reads, readsOf } from './reads.ts';
import type { Customer, JourneySource, Visit } from './source.ts';

const usualDeadlineMs = 15_000;

/** `readBack`: the paths of further reads. */
export function commandSource(argv: readonly string[], readBack: readonly string[] = []): JourneySource {
  const script = argv.find((word) => /^[\w./-]+\.\w{1,3}$/.test(word)) ?? argv[0] ?? '';
  const name = path.parse(script).name.replace(/[^\w-]/g, '-') || 'command';
  const expectedErrors = new Set<string>();
  return {
    workload: workloadOf(name, 'A command as the journey.', []),
    journeys: [name],
    checksEverything: false,
    async open(run, deployment) {
      await setUp(run, deployment);
      const stage = await openStage(run, deployment, () => Promise.reject(new Error('a command has no performer')));
      const url = stage.surroundings.addresses.get(run.target.clientRole)?.url ?? '';
      let visits = 0;
      return {
        stage,
        isSparing: () => false,
        async visit(_name, customer): Promise<Visit> {
          const key = run.idPrefix + (visits++).toString(36).padStart(idLengths.key - idLengths.prefix, '0');
          const id = key.padEnd(idLengths.id, '0');
          const log = path.join(run.directory, runFiles.clientLog);
          // A proxy that the environment names would take the requests to loopback elsewhere.
          const variables = { SEAMPROOF_ID: id, SEAMPROOF_URL: url, no_proxy: '*', NO_PROXY: '*' };
          const ids = new Map([['id', id]]);
          const readsAfter: ReadsAfter = (views, sent, told) =>
            readsOf(stage, [...namedReads(readBack, id), ...seenReads(views, sent, told)], told, ids);
          const { steps, executed, reads } = await watchSteps(run, customer, readsAfter, () =>
            execute(argv, {
              log,
              variables,
              signal: run.signal,
              deadlineMs: run.config.opDeadlineMs ?? usualDeadlineMs,
            }),
          );
          stage.activity.markChanged();
          const mistake =
            steps.length > 0
              ? undefined
              : `it ${executed.how} without a request to a published port or to $SEAMPROOF_URL; its output is in ${log}`;
          return {
            steps: withExpectedErrors(steps, expectedErrors, customer),
            mayRetry: false,
            subject: { title: name, journey: key, words: [] },
            ids,
            reads,
            ...defined({ mistake, failedExit: questionOn(name, executed, run) }),
          };
        },
      };
    },
  };
}

const shownLines = 3;
const shownLengthMax = 300;

function questionOn(
  name: string,
  { isSuccess, exit, how, lastLines }: Executed,
  { secrets }: Run,
): Question | undefined {
  if (isSuccess) return undefined;
  // The error stands above the frames of its stack.
  const telling = lastLines.filter((line) => !/^at |^Node\.js v/.test(line)).slice(-shownLines);
  const output = secrets.shown(telling).join(' ⏎ ').slice(-shownLengthMax);
  const advice = exit === 'deadline' ? 'raise --op-deadline' : 'mend it';
  return {
    name: `exit-${exit}`,
    text: `without faults, ${name} ${how}${output && ` ("${output}")`}, so it may not get to all its steps; ${advice}, or ignore exit-${exit} if that is expected`,
  };
}

const isStep = (from: string, purpose: string | undefined): boolean => from === clients && purpose === 'work';

interface SeenStep extends StepOutcome {
  readonly graphqlError: string | undefined;
}

type ReadsAfter = (...seen: Parameters<typeof seenReads>) => Reads;

async function watchSteps(
  { links }: Run,
  { beforeStep }: Customer,
  readsAfter: ReadsAfter,
  work: () => Promise<Executed>,
): Promise<{ steps: readonly SeenStep[]; executed: Executed; reads: Reads }> {
  const views: RequestView[] = [];
  const records: TrafficRecord[] = [];
  const stopListening = links.onTraffic((record) => {
    if (isStep(record.from, record.purpose) && !record.faults.includes(copyLabel)) records.push(record);
  });
  const removeRule = links.addRule({
    id: 'steps',
    decide(request) {
      if (!isStep(request.edge.from, request.purpose)) return undefined;
      const count = views.push(request);
      const readsSoFar = async (): Promise<Reads> => readsAfter(views.slice(0, count), [], []);
      return beforeStep && { label: 'held', does: 'hold', until: beforeStep(request.name ?? '', readsSoFar) };
    },
  });
  const beganWith = new Set(links.inFlight());
  const executed = await work();
  removeRule();
  stopListening();
  // A request that the program has given up gets its record only when the service answers.
  const open = links.inFlight().filter((one) => !beganWith.has(one) && isStep(one.edge.from, one.purpose));
  const earlier = new Set([...beganWith].map(({ receivedAt }) => receivedAt));
  const sent = [...records, ...open].filter(({ receivedAt }) => !earlier.has(receivedAt));
  const steps = stepsOf(sent.sort((a, b) => a.receivedAt - b.receivedAt));
  return { steps, executed, reads: readsAfter(views, sent, steps) };
}

/** The same request after one without an answer is the program's own retry. */
function stepsOf(
  requests: readonly Partial<Pick<TrafficRecord, 'name' | 'path' | 'status' | 'outcome' | 'answer'>>[],
): readonly SeenStep[] {
  const steps: SeenStep[] = [];
  for (const [at, request] of requests.entries()) {
    const { name = '', path: sentTo } = request;
    const last = steps.at(-1);
    const retried =
      last?.outcome === 'no answer' && last.name === name && requests[at - 1]?.path === sentTo
        ? steps.pop()
        : undefined;
    const told = toldBy(request);
    const outcome = told.outcome === 'refused' && retried !== undefined ? 'no answer' : told.outcome;
    const graphqlError = request.outcome === 'completed' ? request.answer?.error : undefined;
    steps.push({ name, ...told, outcome, graphqlError, attempts: (retried?.attempts ?? 0) + 1 });
  }
  return steps;
}

/**
 * Errors of GraphQL are an answer if the command gets them without faults too, and a later write succeeds. In its last
 * write, they may as well mean that it never pays. `expected`: such errors, by the position and name of their steps.
 */
function withExpectedErrors(
  steps: readonly SeenStep[],
  expected: Set<string>,
  { isFaultFree }: Customer,
): readonly StepOutcome[] {
  const lastWrite = steps.findLastIndex(({ name, outcome }) => outcome === 'ok' && !isRead(name));
  return steps.map(({ graphqlError, ...step }, at) => {
    if (graphqlError === undefined) return step;
    const key = `${at} ${step.name} ${graphqlError}`;
    if (isFaultFree && at < lastWrite) expected.add(key);
    return expected.has(key) ? { ...step, outcome: 'ok', result: errorsResult } : step;
  });
}

/** What the proxy has passed back. */
export function toldBy({
  outcome: end,
  status,
  answer,
}: Delivered): Pick<StepOutcome, 'outcome' | 'status' | 'result'> {
  if (end !== 'completed') return { outcome: 'no answer' };
  const failed = status !== undefined && status < 500 && status !== 408 ? 'refused' : 'no answer';
  const outcome = answer?.outcome ?? ((status ?? 0) < 400 ? 'ok' : failed);
  return { outcome, ...defined({ status, result: answer?.result || undefined }) };
}
