/**
 * Finds side effects (refunds, captures, reservations, releases) whose request reached the target more than once, and
 * what the final state says about them. It only collects the records: the exactly-once checker decides whether they are
 * correct.
 */

import type { RunEvidence, TrafficRecord } from '../../../../core/evidence/index.ts';
import { partOf } from '../../../../core/evidence/index.ts';
import type { OrderLedger } from '../../../../core/evidence/orders.ts';
import { ordersPart } from '../../../../core/evidence/orders.ts';
import type { CheckResult, Evidence } from '../../../../core/history/index.ts';
import { resolveTraffic } from '../../../evidence.ts';

const verbs = ['refund', 'capture', 'reserve', 'release'] as const;
export type Verb = (typeof verbs)[number];

export interface Delivery {
  readonly request: TrafficRecord;
  /** The target sent a response, but a fault dropped it. */
  readonly responseLost: boolean;
  /** A fault made this copy of the caller's request. */
  readonly isCopy: boolean;
}

export interface LedgerEntry {
  readonly title: string;
  readonly amount: string;
  readonly idempotencyKey?: string;
  readonly hlc?: string;
}

export interface RepeatedRequest {
  readonly verb: Verb;
  readonly orderId: string;
  readonly idempotencyKey: string | undefined;
  readonly deliveries: readonly Delivery[];
  readonly entries: readonly LedgerEntry[];
  /** Whether all complete responses were the same. `undefined` if fewer than two were recorded. */
  readonly sameResponse: boolean | undefined;
  /** The checker reported a violation. */
  readonly isViolation: boolean;
}

const shownDeliveries = 6;

/** The first violation, if there is one, then one refund, capture, reservation and release each. */
export function repeatedRequests(result: CheckResult | undefined, run: RunEvidence): readonly RepeatedRequest[] {
  const repeated = (result?.evidence ?? []).flatMap((evidence) => repeatedRequestIn(evidence, run));
  const violation = repeated.find((one) => one.isViolation);
  const ofEachVerb = verbs.flatMap((verb) => repeated.find((one) => one.verb === verb && !one.isViolation) ?? []);
  return violation === undefined ? ofEachVerb : [violation, ...ofEachVerb];
}

function repeatedRequestIn(evidence: Evidence, run: RunEvidence): readonly RepeatedRequest[] {
  const { kind, data } = evidence;
  const isViolation = kind === 'violation' && data?.['clause'] === 'effect-twice';
  const [orderId, step] = [data?.['orderId'], data?.['step']];
  const verb = verbs.find((one) => typeof step === 'string' && step.split('-', 1)[0] === one);
  if (
    !(isViolation || kind === 'proof') ||
    typeof orderId !== 'string' ||
    typeof step !== 'string' ||
    verb === undefined
  )
    return [];
  const deliveries = resolveTraffic(evidence, run, shownDeliveries).records.filter(
    ({ forwardedAt }) => forwardedAt !== undefined,
  );
  const { ledger } = partOf(run, ordersPart);
  if (deliveries.length < 2 || ledger === undefined) return [];
  const differentResponses = new Set(
    deliveries.flatMap(({ status, responseDigest }) => (status === 200 ? (responseDigest ?? []) : [])),
  );
  const responseCount = deliveries.filter(
    ({ status, responseDigest }) => status === 200 && responseDigest !== undefined,
  ).length;
  return [
    {
      verb,
      orderId,
      isViolation,
      idempotencyKey: deliveries[0]?.idempotencyKey,
      deliveries: deliveries
        .map(deliveryOf)
        .sort((a, b) => (a.request.forwardedAt ?? 0) - (b.request.forwardedAt ?? 0)),
      entries: entriesOf(verb, orderId, step.slice(verb.length + 1), ledger),
      sameResponse: responseCount < 2 ? undefined : differentResponses.size === 1,
    },
  ];
}

function deliveryOf(request: TrafficRecord): Delivery {
  const isCopy = request.faults.includes('copy');
  return {
    request,
    isCopy,
    responseLost: !isCopy && request.outcome === 'dropped' && request.respondedAt !== undefined,
  };
}

function entriesOf(
  verb: Verb,
  orderId: string,
  sku: string,
  { payments, stock = [] }: OrderLedger,
): readonly LedgerEntry[] {
  if (verb === 'refund' || verb === 'capture') {
    const records = payments.filter((payment) => payment.orderId === orderId).flatMap((payment) => payment.records);
    return records
      .filter(({ kind }) => kind === verb)
      .map(({ kind, amountCents, idempotencyKey, hlc }) => ({
        title: kind,
        amount: centsOf(amountCents),
        idempotencyKey,
        hlc,
      }));
  }
  const reservations = stock.filter((one) => one.sku === sku).flatMap((one) => one.reservations);
  return reservations
    .filter((one) => one.orderId === orderId)
    .map(({ quantity, state }) => ({ title: `reservation, ${state}`, amount: `${quantity} of ${sku}` }));
}

const grouped = new Intl.NumberFormat('en-US');

function centsOf(amountCents: number): string {
  return `${grouped.format(amountCents)} cents`;
}
