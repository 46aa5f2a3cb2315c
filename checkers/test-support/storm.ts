/**
 * A golden retry storm on the link from order to payment. There are fifty captures a second and a stall of two seconds
 * without responses. Retries stay within their budget, and goodput recovers at once.
 */
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import type { RetryStormFacts } from '../../core/evidence/retries.ts';
import { effectsOf, unanswered } from './effects.ts';
import type { GoldenEvidence } from './evidence.ts';
import { evidenceOf, historyOf } from './evidence.ts';

export const second = 1e9;
export const millisecond = 1e6;
export const stallFrom = 14 * second;
export const stallTo = 16 * second;
const loadFrom = 2 * second;
const cleanFrom = 4 * second;
export const loadTo = 70 * second;

export const stormFacts: RetryStormFacts = {
  edge: { fromRole: 'order', toRole: 'payment' },
  attemptsMax: 3,
  budgetShare: 0.2,
  budgetFloorPerSecond: 1,
  budgetWindowMs: 10_000,
  clientProcesses: 1,
  capacityPerSecond: 100,
  offeredPerSecond: 50,
  stallStartedAt: stallFrom,
  stallEndedAt: stallTo,
  timeoutMs: 500,
  longestBackoffMs: 1000,
  graceMs: 2000,
  onTimeMs: 1500,
};

export function stormFault(facts: Partial<RetryStormFacts> = {}, parts: Partial<FaultRecord> = {}): FaultRecord {
  const all: RetryStormFacts = { ...stormFacts, ...facts };
  return {
    id: 'retry-storm-1',
    nemesis: 'retry-storm',
    targets: ['payment-1'],
    startedAt: all.stallStartedAt,
    healedAt: all.stallEndedAt,
    proofs: [],
    facts: { ...all },
    ...parts,
  };
}

export interface StormPlan {
  /** Does a request at this time get a response? */
  readonly answers?: (at: number) => boolean;
  /**
   * How long the caller waits after an attempt without a response before the next one, nanoseconds. `undefined`: it
   * gives up.
   */
  readonly retry?: (attempt: number, operation: number, failedAt: number) => number | undefined;
  /** Fields to replace in the record of an attempt. */
  readonly record?: (attempt: number, operation: number) => Partial<TrafficRecord>;
  /** Does the caller make first attempts at this time? It doesn't if a circuit breaker holds them back. */
  readonly sends?: (at: number) => boolean;
}

const intervalNs = second / 50;
const timeoutNs = 500 * millisecond;
const answerNs = 20 * millisecond;

/** The wait before a retry. It differs between operations. */
export const spread = (operation: number): number => (37 + ((operation * 7919) % 400)) * millisecond;

/** Retries every fifth failed operation once, after differing waits. This stays within a budget share of 0.2. */
export const budgeted = (attempt: number, operation: number): number | undefined =>
  attempt === 1 && operation % 5 === 0 ? spread(operation) : undefined;

export function stormTraffic({
  answers = outsideStall,
  retry = budgeted,
  record = () => ({}),
  sends = () => true,
}: StormPlan = {}): readonly TrafficRecord[] {
  const sketches: Parameters<typeof effectsOf>[0][number][] = [];
  for (let operation = 0; loadFrom + operation * intervalNs < loadTo; operation += 1) {
    let at = loadFrom + operation * intervalNs;
    if (!sends(at)) continue;
    for (let attempt = 1; ; attempt += 1) {
      const call = { orderId: `o${operation}`, step: 'capture', at, attempt };
      if (answers(at)) {
        sketches.push({ ...call, respondedAt: at + answerNs, endedAt: at + answerNs, ...record(attempt, operation) });
        break;
      }
      sketches.push({
        ...call,
        ...unanswered,
        endedAt: at + timeoutNs,
        outcome: 'caller-closed',
        ...record(attempt, operation),
      });
      const wait = retry(attempt, operation, at + timeoutNs);
      if (wait === undefined) break;
      at += timeoutNs + wait;
      if (at >= loadTo) break;
    }
  }
  return effectsOf(sketches);
}

export function outsideStall(at: number): boolean {
  return at < stallFrom || at >= stallTo;
}

/** The same request at another time. */
export function movedTo(receivedAt: number, record: TrafficRecord): TrafficRecord {
  return { ...record, receivedAt, endedAt: record.endedAt + receivedAt - record.receivedAt };
}

/** It is the same in every storm. */
const history = historyOf(
  Array.from({ length: Math.floor((loadTo - loadFrom) / intervalNs) }, (_, at) => ({
    f: 'place-order',
    from: loadFrom + at * intervalNs,
    to: loadFrom + at * intervalNs + answerNs,
    outcome: 'ok' as const,
  })),
);

export function stormRun(plan: StormPlan = {}, parts: Partial<GoldenEvidence> = {}): GoldenEvidence {
  return evidenceOf({
    history,
    traffic: parts.traffic ?? stormTraffic(plan),
    faults: [stormFault()],
    nemeses: ['retry-storm'],
    windows: [
      { name: 'warm-up', from: loadFrom, to: cleanFrom },
      { name: 'clean-before', from: cleanFrom, to: stallFrom },
      { name: 'faults', from: stallFrom, to: stallTo },
      { name: 'clean-after', from: stallTo, to: loadTo },
      { name: 'quiesce', from: loadTo, to: loadTo + 30 * second },
    ],
    ...parts,
  });
}

/** A run whose storm may differ from the golden one. */
export function storm(plan: StormPlan = {}, facts: Partial<RetryStormFacts> = {}): GoldenEvidence {
  return stormRun(plan, { faults: [stormFault(facts)] });
}
