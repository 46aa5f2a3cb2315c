/** Turns requests, steps and faults into the rows of a story. */

import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import type { StandInCall } from '../../core/evidence/stand-ins.ts';
import { pausesIn } from '../../core/evidence/takeover.ts';
import { NEMESIS, type Operation, type Process } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import { faultName } from '../story/index.ts';
import { clip, shortenIds } from '../text/format.ts';
import { fateOfResponse, faultOf, hasFailed, isHit, lostResponse, nameOf, neverArrived, outcomeOf } from './fate.ts';
import { type Attempts, isToReplica, type RoleOf, repeatText } from './repeats.ts';
import { isAloneAt } from './search.ts';
import { type StoryRow, weights } from './story.ts';

const client = 'client';
const stepsMax = 1000;

export interface RequestContext {
  readonly attempts: Attempts | undefined;
  readonly call: StandInCall | undefined;
  readonly matters: boolean;
  /** It is the first write of a woken node that may have changed something. */
  readonly isStale: boolean;
  /** It is one of several calls that wrote the harmed table, and no repeat, so only its key tells it from them. */
  readonly showsKey: boolean;
  readonly isByTime: boolean;
  /** Only its response names the customer, as with a worker's claim. */
  readonly isByResponse: boolean;
}

export function requestRows(
  record: TrafficRecord,
  { attempts, call, matters, isStale, showsKey, isByTime, isByResponse }: RequestContext,
  roleOf: RoleOf,
): readonly StoryRow[] {
  const [caller, callee] = [roleOf(record.from), roleOf(record.to)];
  const back = { from: callee, to: caller };
  const isDelivery = record.purpose === 'delivery';
  const count = (attempts?.indexOf(record) ?? 0) + 1;
  const key = showsKey ? record.idempotencyKey : undefined;
  const repeat = attempts === undefined || count === 1 ? undefined : repeatText(attempts[0], record, count);
  const request: StoryRow = {
    kind: 'request',
    // A long poll begins before the message that it fetches is published.
    at: isDelivery ? (record.respondedAt ?? record.receivedAt) : record.receivedAt,
    ...(isDelivery ? back : { from: caller, to: callee }),
    text: `${nameOf(record)}${key === undefined ? '' : ` (key ${shortenIds(key)})`}${isByTime ? ' (matched by time)' : ''}`,
    isLost: neverArrived(record),
    weight:
      isHit(record) || matters || isStale || key !== undefined
        ? weights.pinned
        : attempts === undefined
          ? weightOf(record)
          : weights.step,
    ...defined({
      outcome:
        call === undefined
          ? (outcomeOf(record) ?? (isByResponse ? "this customer's data" : undefined))
          : outcomeOfCall(call),
      fault: faultOf(record),
      repeat: isStale ? ['stale write', repeat ?? []].flat().join(', ') : repeat,
    }),
  };
  if (!lostResponse(record)) return [request];
  const how = fateOfResponse(record);
  const fate = isHit(record) ? { fault: how } : { outcome: how };
  const text = `response to ${nameOf(record)}`;
  return [
    request,
    { kind: 'response', at: record.endedAt, ...back, text, ...fate, isLost: true, weight: request.weight },
  ];
}

function weightOf(record: TrafficRecord): number {
  if (isToReplica(record)) return weights.read;
  if (record.from === client || hasFailed(record)) return weights.step;
  return (record.effect === 'none' || record.effect === 'pending') && record.purpose !== 'delivery'
    ? weights.read
    : weights.write;
}

function outcomeOfCall({ status, isEffect, method }: StandInCall): string {
  if (status === 0) return 'may have taken effect';
  return isEffect ? `${status}, took effect` : method === 'GET' ? String(status) : `${status}, no effect`;
}

/** For a call that has no record in the traffic. */
export function callRow(call: StandInCall): StoryRow {
  const { at, standIn, method, path } = call;
  return {
    kind: 'request',
    at,
    to: standIn,
    text: `${method} ${path.split('?')[0]}`,
    outcome: outcomeOfCall(call),
    weight: weights.step,
  };
}

/** A step stands where it ended, because that is when the customer learns something. */
export function stepRows(
  history: readonly Operation[],
  subject: Subject,
  records: readonly TrafficRecord[],
): readonly StoryRow[] {
  const keys = new Set(subject.journey === undefined ? subject.words : [subject.journey]);
  const ofClient = records.filter(({ from }) => from === client);
  const open = new Map<Process, Operation>();
  const rows: StoryRow[] = [];
  const add = ({ time, f }: Operation, outcome: string): void =>
    void rows.push({ kind: 'step', at: time, from: client, text: f, outcome, weight: weights.step });
  for (const operation of history) {
    const { process, type, key, time, error } = operation;
    if (process === NEMESIS || rows.length >= stepsMax) continue;
    if (type === 'invoke') {
      if ((key !== undefined && keys.has(key)) || isAloneAt(subject, time)) open.set(process, operation);
      continue;
    }
    const begun = open.get(process);
    if (begun === undefined) continue;
    open.delete(process);
    const { status, attempts } = (operation.value ?? {}) as { readonly status?: unknown; readonly attempts?: unknown };
    const own = ofClient.filter(({ receivedAt }) => receivedAt >= begun.time && receivedAt <= time);
    // The arrow of its last request says the same.
    if (type === 'ok' && attempts === 1 && status !== undefined && own.at(-1)?.status === status) continue;
    const detail = typeof status === 'string' || typeof status === 'number' ? String(status) : error?.message;
    const tries = typeof attempts === 'number' && attempts > 1 ? ` after ${attempts} attempts` : '';
    add(operation, `${stepOutcomes[type]}${detail === undefined ? '' : ` (${clip(detail, 200)})`}${tries}`);
  }
  for (const begun of open.values()) add(begun, 'never ended');
  return rows;
}

const stepOutcomes = { ok: 'ok', fail: 'refused', info: 'no answer' } as const;

export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The faults that were active in this time, on a node or link of the story. Under load, most are others'. */
export function faultRows(
  faults: readonly FaultRecord[],
  records: readonly TrafficRecord[],
  span: Span,
  { underLoad }: Subject,
): readonly StoryRow[] {
  const nodes = new Set(records.flatMap(({ from, to }) => [from, to]));
  // A fault on any link of a caller counts, since it may be why a request is missing.
  const touches = (target: string): boolean => nodes.size === 0 || nodes.has(target.split('->')[0] ?? '');
  return faults.flatMap((fault) => {
    const { startedAt, healedAt = Number.POSITIVE_INFINITY, targets } = fault;
    const isNear = startedAt <= span.to && healedAt >= span.from && targets.some(touches);
    const hasHit = (one: TrafficRecord): boolean =>
      isHit(one) && one.receivedAt <= healedAt && one.endedAt >= startedAt && targets.includes(one.edge);
    if (!(underLoad ? fault.id === underLoad.fault || records.some(hasHit) : isNear)) return [];
    const row = (at: number, text: string): StoryRow => ({ kind: 'fault', at, text, weight: weights.pinned });
    const isHealedMeanwhile = records.some(({ receivedAt }) => receivedAt > healedAt);
    return [
      // A pause begins by waiting for a node at work.
      row(pausesIn([fault])[0]?.pausedAt ?? startedAt, `fault: ${faultName(fault)}`),
      ...(isHealedMeanwhile ? [row(healedAt, `healed: ${fault.nemesis}`)] : []),
    ];
  });
}
