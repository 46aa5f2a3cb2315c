/**
 * Queue: every enqueued value comes out exactly once.
 *
 * A value is a violation at once if it comes out twice (unless the target promises only at least once), was never
 * enqueued, or comes out before its enqueue began. A value that never comes out counts as lost only if the queue was
 * drained (see `wasDrained`). Until then it may still be in the queue.
 *
 * This checker ignores the order in which values come out. The `linearizable` checker judges it.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult } from '../core/history/index.ts';
import { counted } from '../core/util/counted.ts';
import type { Checker } from './checker.ts';
import {
  callsByKey,
  collectFindings,
  type Findings,
  invalidResult,
  mayArriveTwice,
  mayHaveHappened,
  ofKey,
  operationIndexes,
  type RecordedCall,
} from './evidence/index.ts';
import { canonical } from './models/canonical.ts';

const question = 'Did everything that was enqueued come out exactly once?';
const clauses = ['lost', 'duplicated', 'unexpected', 'out-before-in'] as const;
type Clause = (typeof clauses)[number];
const functions: ReadonlySet<string> = new Set(['enqueue', 'dequeue', 'drain']);

export const queue: Checker = {
  name: 'queue',
  question,
  clauses,
  applies: ({ history }) => history.some(({ f }) => f === 'enqueue'),
  check: checkQueue,
};

/** All enqueues and dequeues of one value. */
interface ValueCalls {
  readonly enqueues: RecordedCall[];
  readonly dequeues: RecordedCall[];
}

interface Examined {
  acknowledged: number;
  dequeued: number;
  /** Dequeues and drains with an unknown outcome. They may have taken values. */
  openDequeues: number;
  undrained: number;
}

export function checkQueue(evidence: RunEvidence): CheckResult {
  const { history } = evidence;
  const mayRepeat = mayArriveTwice(evidence);
  const findings = collectFindings<Clause>();
  const examined: Examined = { acknowledged: 0, dequeued: 0, openDequeues: 0, undrained: 0 };
  const unexplained: string[] = [];
  for (const [key, calls] of callsByKey(history, functions))
    checkOne(key, calls, mayRepeat, findings, examined, unexplained);
  if (findings.total > 0) return invalidResult(question, findings, { ...examined });
  const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
    verdict,
    question,
    summary,
    examined: { ...examined },
    evidence: [],
  });
  if (examined.acknowledged === 0) return result('unknown', 'No enqueue was ever acknowledged.');
  if (examined.undrained > 0)
    return result(
      'unknown',
      counted`${examined.undrained} queue[s] [was|were] not drained after the last enqueue, so missing values may still be in [it|them].`,
    );
  if (unexplained.length > 0) return result('unknown', unexplained.join(' '));
  return result('valid', `All ${examined.acknowledged} acknowledged values came out, and none came out too often.`);
}

function checkOne(
  key: string,
  calls: readonly RecordedCall[],
  mayRepeat: boolean,
  findings: Findings<Clause>,
  examined: Examined,
  unexplained: string[],
): void {
  const byValue = new Map<string, ValueCalls>();
  const callsOf = (value: unknown): ValueCalls => {
    const name = canonical(value);
    const known = byValue.get(name) ?? { enqueues: [], dequeues: [] };
    byValue.set(name, known);
    return known;
  };
  for (const call of calls) {
    if (call.invocation.f === 'enqueue') callsOf(call.invocation.value).enqueues.push(call);
    else for (const value of takenBy(call)) callsOf(value).dequeues.push(call);
  }
  const openDequeues = calls.filter(
    ({ invocation, completion }) =>
      invocation.f !== 'enqueue' && completion?.type !== 'ok' && completion?.type !== 'fail',
  );
  examined.openDequeues += openDequeues.length;
  const missing: ValueCalls[] = [];
  for (const [value, ofValue] of byValue) {
    checkValue(key, value, ofValue, mayRepeat, findings);
    const acknowledged = ofValue.enqueues.filter(({ completion }) => completion?.type === 'ok').length;
    examined.acknowledged += acknowledged;
    examined.dequeued += ofValue.dequeues.length;
    for (let count = ofValue.dequeues.length; count < acknowledged; count += 1) missing.push(ofValue);
  }
  if (!wasDrained(calls)) {
    if (calls.some(({ invocation }) => invocation.f === 'enqueue')) examined.undrained += 1;
    return;
  }
  // A drain with an unknown outcome may have taken every value, a dequeue only one.
  const mayBeTaken = openDequeues.some(({ invocation }) => invocation.f === 'drain')
    ? Number.POSITIVE_INFINITY
    : openDequeues.length;
  if (missing.length > mayBeTaken) reportLost(key, missing, mayBeTaken, findings);
  else if (missing.length > 0)
    unexplained.push(
      counted`${missing.length} value[s]${ofKey(key)} did not come out, and ${openDequeues.length} dequeue[s] with an unknown outcome may have taken ${missing.length === 1 ? 'it' : 'them'}.`,
    );
}

/** The values that an acknowledged dequeue or drain returned: none if the queue was empty. */
function takenBy({ invocation, completion }: RecordedCall): readonly unknown[] {
  if (completion?.type !== 'ok') return [];
  const { value } = completion;
  if (invocation.f === 'drain') return Array.isArray(value) ? value : [];
  return value === null || value === undefined ? [] : [value];
}

function checkValue(
  key: string,
  value: string,
  { enqueues, dequeues }: ValueCalls,
  mayRepeat: boolean,
  findings: Findings<Clause>,
): void {
  if (dequeues.length === 0) return;
  const data = { value, enqueued: enqueues.length, dequeued: dequeues.length, ...(key === '' ? {} : { key }) };
  const possible = enqueues.filter(mayHaveHappened);
  if (possible.length === 0) {
    const why = enqueues.length === 0 ? 'it was never enqueued' : 'its enqueue failed';
    findings.violation('unexpected', {
      summary: `The value ${value}${ofKey(key)} came out, but ${why}.`,
      operations: operationIndexes(...enqueues, ...dequeues),
      data,
    });
    return;
  }
  if (dequeues.length > possible.length && !mayRepeat) {
    findings.violation('duplicated', {
      summary: `The value ${value}${ofKey(key)} came out ${times(dequeues.length)}, but was enqueued at most ${times(possible.length)}.`,
      operations: operationIndexes(...possible, ...dequeues),
      data,
    });
  }
  const [first] = possible;
  const early = dequeues.find(
    ({ completion }) => first !== undefined && completion !== undefined && completion.time < first.invocation.time,
  );
  if (first === undefined || early === undefined) return;
  findings.violation('out-before-in', {
    summary: `The value ${value}${ofKey(key)} came out before its enqueue began.`,
    operations: operationIndexes(first, early),
    data,
  });
}

/**
 * Was the queue certainly empty in the end? It was if a drain, or a dequeue that found nothing, began after all
 * acknowledged enqueues and all dequeues that returned a value had ended.
 */
function wasDrained(calls: readonly RecordedCall[]): boolean {
  let enqueuedUntil = Number.NEGATIVE_INFINITY;
  let takenUntil = Number.NEGATIVE_INFINITY;
  let emptyAt = Number.NEGATIVE_INFINITY;
  for (const call of calls) {
    const { invocation, completion } = call;
    if (invocation.f === 'enqueue') {
      // An enqueue with an unknown outcome may take effect at any time. Its value was never acknowledged, so it can't
      // be lost.
      if (completion?.type === 'ok') enqueuedUntil = Math.max(enqueuedUntil, completion.time);
    } else if (completion?.type === 'ok') {
      if (invocation.f === 'drain' || takenBy(call).length === 0) emptyAt = Math.max(emptyAt, invocation.time);
      if (invocation.f === 'dequeue' && takenBy(call).length > 0) takenUntil = Math.max(takenUntil, completion.time);
    }
  }
  return emptyAt > enqueuedUntil && emptyAt > takenUntil;
}

function reportLost(key: string, missing: readonly ValueCalls[], mayBeTaken: number, findings: Findings<Clause>): void {
  for (const { enqueues, dequeues } of missing) {
    const acknowledged = enqueues.filter(({ completion }) => completion?.type === 'ok');
    const [enqueue] = acknowledged;
    if (enqueue === undefined) continue;
    const entered = `The value ${canonical(enqueue.invocation.value)}${ofKey(key)} was enqueued and acknowledged`;
    const left =
      dequeues.length === 0
        ? `${entered}, but did not come out`
        : `${entered} ${times(acknowledged.length)}, but came out only ${times(dequeues.length)}`;
    // An open dequeue may have taken this very value. Only the number of missing values shows that some are lost.
    const doubt =
      mayBeTaken === 0
        ? ', although the queue was drained.'
        : `. ${missing.length} values are missing, and dequeues with an unknown outcome can have taken only ${mayBeTaken} of them.`;
    findings.violation(
      'lost',
      {
        summary: `${left}${doubt}`,
        operations: operationIndexes(enqueue),
        data: { value: enqueue.invocation.value, missing: missing.length, mayBeTaken, ...(key === '' ? {} : { key }) },
      },
      enqueue,
    );
  }
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}
