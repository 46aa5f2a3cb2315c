/** What a program was told, from the requests on the clients' links. */

import { withoutCodes } from '../../../checkers/effects/index.ts';
import type { Delivered } from '../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { errorsResult, isRead, type StepOutcome, type ToldStep } from '../../../core/evidence/steps.ts';
import { defined } from '../../../core/util/defined.ts';
import { saidIn } from '../../workloads/index.ts';

/** One that has no response yet has only its head. */
export type Sent = Pick<TrafficRecord, 'receivedAt'> &
  Partial<
    Pick<TrafficRecord, 'name' | 'path' | 'status' | 'outcome' | 'answer' | 'gist' | 'loadedAs' | 'requestDigest'>
  >;

export interface SeenStep extends StepOutcome, Pick<ToldStep, 'gist' | 'isAbandoned'> {
  readonly graphqlError: string | undefined;
  /** Of its first attempt. */
  readonly receivedAt: number;
}

/** A page reads its data side by side, and drops what it no longer needs. So those have no place among the steps. */
export const isPageData = ({ loadedAs, name = '' }: Pick<Sent, 'loadedAs' | 'name'>): boolean =>
  loadedAs === 'data' && isRead(name);

/** Two tests may call one route in a row. Then the second request has another body, and is not one too many. */
function isNextTest(requests: readonly Sent[], at: number, usual: readonly string[]): boolean {
  const [before, own] = [requests[at - 1]?.requestDigest, requests[at]?.requestDigest];
  const countIn = (names: readonly unknown[]): number => names.filter((name) => name === usual[at]).length;
  const isDue = requests[at]?.name === usual[at] && countIn(requests.map(({ name }) => name)) <= countIn(usual);
  return isDue && before !== undefined && own !== undefined && before !== own;
}

/**
 * The same request after one without an answer is the program's own retry. `all`: in their order. `usual`: the names of
 * the steps without faults.
 */
export function stepsOf(all: readonly Sent[], usual: readonly string[] = []): readonly SeenStep[] {
  const requests = all.filter((one) => !isPageData(one));
  const steps: SeenStep[] = [];
  for (const [at, request] of requests.entries()) {
    const { name = '', path: sentTo } = request;
    const last = steps.at(-1);
    const isAgain = last?.outcome === 'no answer' && last.name === name && requests[at - 1]?.path === sentTo;
    const retried = isAgain && !isNextTest(requests, at, usual) ? steps.pop() : undefined;
    const told = toldBy(request);
    const outcome = told.outcome === 'refused' && retried !== undefined ? 'no answer' : told.outcome;
    const graphqlError = request.outcome === 'completed' ? request.answer?.error : undefined;
    const { receivedAt } = retried ?? request;
    steps.push({
      name,
      ...told,
      ...defined({ gist: request.gist }),
      outcome,
      graphqlError,
      receivedAt,
      attempts: (retried?.attempts ?? 0) + 1,
    });
  }
  return steps;
}

/** The read at which a browser test has got stuck, if its steps show no other reason. */
export function failedPageData(all: readonly Sent[], steps: readonly SeenStep[]): readonly SeenStep[] {
  const last = steps.at(-1);
  const failed = all.findLast(
    (one) => isPageData(one) && one.outcome !== undefined && toldBy(one).outcome === 'no answer',
  );
  if (failed === undefined || last?.outcome !== 'ok' || failed.receivedAt < last.receivedAt) return [];
  return [
    { name: failed.name ?? '', ...toldBy(failed), graphqlError: undefined, receivedAt: failed.receivedAt, attempts: 1 },
  ];
}

/**
 * Errors of GraphQL are an answer if the command gets them without faults too, and a later write succeeds. In its last
 * write, they may as well mean that it never pays. `expected`: such errors, by the position and name of their steps.
 */
export function withExpectedErrors(
  steps: readonly SeenStep[],
  expected: Set<string>,
  isFaultFree = false,
): readonly StepOutcome[] {
  const lastWrite = steps.findLastIndex(({ name, outcome }) => outcome === 'ok' && !isRead(name));
  return steps.map(({ graphqlError, receivedAt: _, ...step }, at) => {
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
  return { outcome, ...defined({ status, result: answer?.result ? withoutCodes(answer.result) : undefined }) };
}

/** What a copy was told that the harness has sent. */
export function stepOfCopy(name: string, delivered: Delivered): ToldStep {
  const [head = '', ...body] = (delivered.beginning ?? '').split('\r\n\r\n');
  const said = saidIn(body.join(), /^location:[ \t]*(\S+)/im.exec(head)?.[1]);
  return { name, attempts: 1, ...toldBy(delivered), ...(said !== '' && { said }) };
}
