/**
 * Rules about responses, by idempotency key. Every final response to one key is the same. A key stands for one request:
 * the same key with another body is refused (IETF draft "The Idempotency-Key HTTP Header Field", section 2.6).
 */
import { type Findings, isFinalAnswer } from '../../evidence/index.ts';
import type { EffectCall } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

export interface AnswersExamined {
  /** Keys that were sent with more than one body. */
  readonly keysWithOtherBodies: number;
  /** Requests that reused a key with another body than the accepted one and were refused (4xx). */
  readonly otherBodiesRefused: number;
}

export function checkAnswers(
  callsByKey: Iterable<readonly [key: string, calls: readonly EffectCall[]]>,
  stockIsEventual: boolean,
  findings: Findings<Clause>,
): AnswersExamined {
  let keysWithOtherBodies = 0;
  let otherBodiesRefused = 0;
  for (const [key, calls] of callsByKey) {
    const answered = calls.filter(({ record }) => isFinalAnswer(record));
    const bodies = new Set(calls.flatMap(({ record }) => record.requestDigest ?? []));
    if (bodies.size > 1) {
      keysWithOtherBodies += 1;
      const accepted = answered[0]?.record.requestDigest;
      otherBodiesRefused += calls.filter(
        ({ record }) => isRefusal(record.status) && record.requestDigest !== accepted,
      ).length;
      checkOneBody(key, answered, findings);
    }
    if (stockIsEventual && answered.some(concernsStock)) continue;
    // Many services respond with 201 the first time, and with 200 and another body to a repetition.
    for (const sameStatus of Map.groupBy(answered, ({ record }) => record.status).values())
      checkOneAnswer(key, sameStatus, findings);
  }
  return { keysWithOtherBodies, otherBodiesRefused };
}

function concernsStock({ step }: EffectCall): boolean {
  return step !== undefined && /^(?:reserve|release)-/.test(step);
}

function isRefusal(status: number | undefined): boolean {
  return status !== undefined && status >= 400 && status < 500;
}

function checkOneBody(key: string, answered: readonly EffectCall[], findings: Findings<Clause>): void {
  const [first, other] = distinctBy(answered, ({ record }) => record.requestDigest);
  if (first === undefined || other === undefined) return;
  findings.violation('other-body-accepted', {
    summary: `Key ${key} was accepted with two different bodies. The second request should have been refused.`,
    traffic: [first.record.id, other.record.id],
    data: { idempotencyKey: key, requestDigests: [first.record.requestDigest, other.record.requestDigest] },
  });
}

function checkOneAnswer(key: string, answered: readonly EffectCall[], findings: Findings<Clause>): void {
  const [first, other] = distinctBy(answered, ({ record }) => record.responseDigest);
  if (first === undefined || other === undefined) return;
  findings.violation('answers-differ', {
    summary: `Key ${key} got different responses from ${first.record.to} and ${other.record.to}. The duplicate should have got the first response again.`,
    traffic: [first.record.id, other.record.id],
    data: {
      idempotencyKey: key,
      path: first.record.path,
      responseDigests: [first.record.responseDigest, other.record.responseDigest],
    },
  });
}

/** The first request for each value. Requests without a value are skipped. */
function distinctBy(
  calls: readonly EffectCall[],
  read: (call: EffectCall) => string | undefined,
): readonly EffectCall[] {
  const firsts = new Map<string, EffectCall>();
  for (const call of calls) {
    const value = read(call);
    if (value !== undefined && !firsts.has(value)) firsts.set(value, call);
  }
  return [...firsts.values()];
}
