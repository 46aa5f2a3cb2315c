/** Builders for golden evidence. A test gives the parts that matter to it, and the builders fill in the rest. */

import type { LogRecord, RunEvidence, TrafficRecord } from '../../core/evidence/index.ts';
import type { Operation } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import type { Ledger } from '../../harness/api/exports/ledger.ts';
import type { CheckLimits } from '../checker.ts';

export const noLimits: CheckLimits = { timeMs: Number.POSITIVE_INFINITY, memoryBytes: Number.POSITIVE_INFINITY };

/** The final reads begin long after everything else in golden evidence. */
export const finalReadsFrom = 60_000_000_000;
const quiesceMs = 30_000;

/** Evidence with the final state of all domains, so that a test can change one property of it. */
export interface GoldenEvidence extends RunEvidence {
  readonly ledger?: Ledger;
}

export const goldenNodes: RunEvidence['nodes'] = Object.entries({
  order: 3,
  payment: 2,
  inventory: 2,
  replica: 3,
}).flatMap(([role, count]) => Array.from({ length: count }, (_, index) => ({ name: `${role}-${index + 1}`, role })));

export function evidenceOf(parts: Partial<GoldenEvidence> = {}): GoldenEvidence {
  return {
    history: [],
    traffic: [],
    logs: [],
    faults: [],
    windows: [
      { name: 'quiesce', from: finalReadsFrom - quiesceMs * 1e6, to: finalReadsFrom },
      { name: 'final-reads', from: finalReadsFrom, to: finalReadsFrom + 1 },
    ],
    signals: [],
    nodes: goldenNodes,
    replicas: ['replica-1', 'replica-2', 'replica-3'],
    workload: 'orders',
    nemeses: ['none'],
    ...parts,
  };
}

export function ledgerOf(parts: Partial<Ledger> = {}): Ledger {
  return { orders: [], payments: [], stock: [], events: [], cells: [], readQuorum: 2, ...parts };
}

/**
 * One request. The proxy forwarded it at `at` and had its complete response at `answeredAt`, which is absent if no
 * response came.
 */
export interface CallSketch {
  readonly kind: string;
  readonly from: string;
  readonly to: string;
  readonly at: number;
  readonly answeredAt?: number;
  readonly receivedAt?: number;
  readonly key?: string;
  readonly scope?: string;
  readonly token?: number;
  readonly digest?: string;
  readonly status?: number;
  readonly problem?: string;
  readonly outcome?: TrafficRecord['outcome'];
}

/** Ids are positions in the list, as in `traffic.jsonl`. */
export function trafficOf(sketches: readonly CallSketch[]): readonly TrafficRecord[] {
  return sketches.map((sketch, id) => ({
    id,
    edge: `${sketch.from}->${sketch.to}`,
    from: sketch.from,
    to: sketch.to,
    method: 'POST',
    path: `/replica/${sketch.kind}`,
    kind: sketch.kind,
    ...defined({ key: sketch.key }),
    ...(sketch.token === undefined ? {} : { fenceScope: sketch.scope ?? 'orders', fencingToken: sketch.token }),
    ...defined({ requestDigest: sketch.digest, status: sketch.status, problem: sketch.problem }),
    requestBytes: 100,
    responseBytes: 20,
    receivedAt: sketch.receivedAt ?? sketch.at,
    forwardedAt: sketch.at,
    ...defined({ respondedAt: sketch.answeredAt }),
    endedAt: sketch.answeredAt ?? sketch.at + 1,
    outcome: sketch.outcome ?? (sketch.answeredAt === undefined ? 'callee-closed' : 'completed'),
    faults: [],
  }));
}

export function logOf(
  node: string,
  event: string,
  fields: Readonly<Record<string, unknown>>,
  wallMs?: number,
): LogRecord {
  return { node, event, fields, line: JSON.stringify({ event, ...fields }), ...defined({ wallMs }) };
}

/** One operation. Without an `outcome` it never completes. */
export interface CallRecord {
  readonly f: string;
  readonly value?: unknown;
  readonly key?: string;
  readonly from: number;
  readonly to?: number;
  readonly outcome?: 'ok' | 'fail' | 'info';
  readonly result?: unknown;
  readonly code?: string;
}

/** Each operation has its own process, so any two may overlap. */
export function historyOf(calls: readonly CallRecord[]): readonly Operation[] {
  const halves = calls.flatMap((call, process): Omit<Operation, 'index'>[] => {
    const both = { process, f: call.f, ...defined({ key: call.key }) };
    const invocation = { ...both, type: 'invoke' as const, time: call.from, value: call.value ?? null };
    if (call.outcome === undefined) return [invocation];
    const error = call.code === undefined ? {} : { error: { code: call.code, message: call.code } };
    return [
      invocation,
      { ...both, type: call.outcome, time: call.to ?? call.from + 1, value: call.result ?? null, ...error },
    ];
  });
  return halves
    .map((half, position) => ({ half, position }))
    .sort((a, b) => a.half.time - b.half.time || a.position - b.position)
    .map(({ half }, index) => ({ index, ...half }));
}

/** The rules that a result reports as violated, each once, sorted. */
export function clausesOf(result: {
  readonly evidence: readonly { readonly kind: string; readonly data?: Readonly<Record<string, unknown>> }[];
}): readonly string[] {
  return [
    ...new Set(result.evidence.filter(({ kind }) => kind === 'violation').map(({ data }) => String(data?.['clause']))),
  ].sort();
}

/**
 * Leaves out the operations that began in this time, with their completions. Each process must have one operation only.
 */
export function withoutOperations(history: readonly Operation[], from: number, to: number): readonly Operation[] {
  const left = new Set(
    history.filter(({ type, time }) => type === 'invoke' && time >= from && time <= to).map(({ process }) => process),
  );
  return history.filter(({ process }) => !left.has(process));
}
