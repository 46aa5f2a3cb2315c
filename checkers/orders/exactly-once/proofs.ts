/** The proof of exactly-once: one key was delivered twice, left one record, and got responses that agree. */
import type { Evidence } from '../../../core/history/index.ts';
import { isFinalAnswer, wasDelivered } from '../../evidence/index.ts';
import { type EffectCall, stepName } from '../evidence/index.ts';
import type { RecordIndex } from './record-index.ts';

export interface Duplicates {
  /** Keys that were delivered at least twice with the same body. */
  readonly keys: number;
  readonly proofs: readonly Evidence[];
  readonly proven: number;
  /** How many of the proven keys were for refunds, captures, reservations and releases. */
  readonly provenByVerb: Readonly<Record<string, number>>;
}

const shownProofs = 20;

export function findDuplicates(
  callsByKey: Iterable<readonly [key: string, calls: readonly EffectCall[]]>,
  recordIndex: RecordIndex | undefined,
): Duplicates {
  let keys = 0;
  const proven: Proof[] = [];
  for (const [key, calls] of callsByKey) {
    const delivered = sameBody(calls.filter(({ record }) => wasDelivered(record)));
    if (delivered.length < 2) continue;
    keys += 1;
    const first = delivered.find(({ record }) => isFinalAnswer(record));
    // After a 201, a repetition may get a 200 with another body.
    const agrees = ({ record }: EffectCall): boolean =>
      record.responseDigest === first?.record.responseDigest || record.status !== first?.record.status;
    const answered = delivered.filter((call) => isFinalAnswer(call.record) && agrees(call));
    const second = answered[1];
    if (
      first === undefined ||
      second === undefined ||
      recordIndex === undefined ||
      recordsOf(key, first, recordIndex) !== 1
    )
      continue;
    proven.push({ key, first: withStep(first, key, recordIndex), delivered, answered: answered.length });
  }
  const sorted = proven.toSorted((a, b) => priorityOf(b) - priorityOf(a));
  // Show at least one proof of each kind.
  const shown = sorted.filter(
    (proof, at) => at < shownProofs || sorted.findIndex((other) => verbOf(other) === verbOf(proof)) === at,
  );
  return { keys, proofs: shown.map(asEvidence), proven: proven.length, provenByVerb: countByVerb(proven) };
}

/** The record of a payment says what a request was for, if the request itself doesn't. */
function withStep(call: EffectCall, key: string, { paymentsByKey }: RecordIndex): EffectCall {
  const [payment] = paymentsByKey.get(key) ?? [];
  return call.step !== undefined || payment === undefined
    ? call
    : { ...call, orderId: payment.orderId, step: payment.kind };
}

const verbs = ['refund', 'capture', 'reserve', 'release'] as const;

function countByVerb(proven: readonly Proof[]): Readonly<Record<string, number>> {
  return Object.fromEntries(verbs.map((verb) => [verb, proven.filter((proof) => verbOf(proof) === verb).length]));
}

function verbOf({ first }: Proof): string | undefined {
  return first.step?.split('-', 1)[0];
}

interface Proof {
  readonly key: string;
  readonly first: EffectCall;
  readonly delivered: readonly EffectCall[];
  readonly answered: number;
}

/** Deliveries with the body that was accepted. The same key with another body is another request. */
function sameBody(calls: readonly EffectCall[]): readonly EffectCall[] {
  const body = calls.find(({ record }) => isFinalAnswer(record))?.record.requestDigest;
  return calls.filter(({ record }) => record.requestDigest === body);
}

function recordsOf(key: string, { orderId, step }: EffectCall, recordIndex: RecordIndex): number {
  // A request that names its order only in its body is found by its key.
  if (orderId === undefined || step === undefined) return recordIndex.paymentsByKey.get(key)?.length ?? 0;
  // A release has no record of its own: it changes the reservation that it ends.
  const reservations = recordIndex.reservationsByStep.get(stepName(orderId, step.replace(/^release-/, 'reserve-')));
  return (reservations ?? recordIndex.paymentsByKey.get(key) ?? []).length;
}

/** Which proof to show first: requests that a fault touched, then refunds, then captures. */
function priorityOf({ first, delivered }: Proof): number {
  const touchedByFault = delivered.some(({ record }) => record.faults.length > 0);
  return (touchedByFault ? 4 : 0) + (first.step === 'refund' ? 2 : first.step === 'capture' ? 1 : 0);
}

function asEvidence({ key, first, delivered, answered }: Proof): Evidence {
  const { orderId, step, record } = first;
  const faults = [...new Set(delivered.flatMap((call) => call.record.faults))];
  return {
    kind: 'proof',
    summary:
      `The ${step ?? 'step'} of order ${orderId ?? '?'} was delivered ${delivered.length} times under one key` +
      `${faults.length === 0 ? '' : ` (${faults.join(', ')})`}, left one record, and got ${answered} responses that agree.`,
    traffic: delivered.map((call) => call.record.id),
    data: {
      orderId,
      step,
      idempotencyKey: key,
      deliveries: delivered.length,
      answers: answered,
      records: 1,
      responseDigest: record.responseDigest,
      faults,
    },
  };
}
