/** When something happened, and which fault was active then. */

import type { FaultRecord, RunEvidence } from '../../core/evidence/index.ts';
import { factsOf } from '../../core/evidence/index.ts';
import { storm } from '../../core/evidence/storm.ts';
import type { Evidence, Operation, RuleViolations } from '../../core/history/index.ts';
import { maxOf } from '../../core/util/extremes.ts';
import { resolveOperations, resolveTraffic } from '../evidence.ts';
import { formatDuration } from '../text/format.ts';

const millisecond = 1e6;
/** An operation of a checker's example counts. A checker can name thousands. */
const readRecords = 50;
/** Longer lists of targets are counted, so that the name fits into a column. */
const maxTargetCharacters = 40;

/**
 * When the evidence was complete: at the last operation or request that it names. `undefined`: only the final state
 * shows it.
 */
export function momentOf(evidence: Evidence, run: RunEvidence): number | undefined {
  const requests = resolveTraffic(
    { ...evidence, traffic: (evidence.traffic ?? []).slice(-readRecords) },
    run,
    readRecords,
  ).records;
  const operations = resolveOperations(
    { ...evidence, operations: (evidence.operations ?? []).slice(-readRecords) },
    run,
    readRecords,
  );
  const times =
    requests.length > 0
      ? requests.map(({ forwardedAt, receivedAt }) => forwardedAt ?? receivedAt)
      : operations.records.map(({ time }) => time);
  return times.length === 0 ? undefined : maxOf(times);
}

/** When each violation of a rule happened, as far as it is known. Sorted. */
export function momentsOf({ operations, traffic }: RuleViolations, run: RunEvidence): readonly number[] {
  const all: Evidence = { kind: 'violation', summary: '', operations, traffic };
  return [
    ...resolveTraffic(all, run, traffic.length).records.map(({ forwardedAt, receivedAt }) => forwardedAt ?? receivedAt),
    ...resolveOperations(all, run, operations.length).records.map(({ time }) => time),
  ].sort((a, b) => a - b);
}

/** A fault that was never healed lasts until the end. */
function isActive({ startedAt, healedAt = Number.POSITIVE_INFINITY }: FaultRecord, at: number): boolean {
  return at >= startedAt && at <= healedAt;
}

/** `pause-leader on order-2`. */
export function faultName({
  nemesis,
  targets,
  facts,
}: Pick<FaultRecord, 'nemesis' | 'targets'> & Partial<Pick<FaultRecord, 'facts'>>): string {
  if (targets.length === 0) return nemesis;
  const list = targets.join(', ');
  if (targets.length === 1 || list.length <= maxTargetCharacters) return `${nemesis} on ${list}`;
  // A list of links that is cut short doesn't say who was cut off.
  if (typeof facts?.['partition'] === 'string') return `${nemesis} (${facts['partition']})`;
  return `${nemesis} on ${targets[0] ?? ''} and ${targets.length - 1} more`;
}

/** `lost-response at INSERT orders (api → db)`, if the run had a plan and the violation names its fault. */
export function plannedCause({ data }: Evidence, { coverage, faults }: RunEvidence): string | undefined {
  const fault = faults.find(({ id }) => id === data?.['fault']);
  if (coverage === undefined || fault === undefined) return undefined;
  const entry = coverage.entries.find((one) => one.faults.includes(fault.id));
  const how = stormName(fault);
  if (how !== undefined) return `${fault.nemesis} (${how})`;
  // The seam of a described target, `any request or node`, says less than the fault's own targets.
  return entry?.seam.includes('→') ? `${entry.nemesis} at ${entry.seam}` : faultName(fault);
}

/** `27.5 s into the run, during pause-leader on order-2`. Without a time, only the final state shows it. */
export function whenText(at: number | undefined, faults: readonly FaultRecord[]): string {
  if (at === undefined) return 'seen in the final state';
  const time = `${formatDuration(at / millisecond)} into the run`;
  if (faults.length === 0) return time;
  const active = faults.filter((fault) => isActive(fault, at));
  if (active.length > 0) return `${time}, during ${active.map(faultName).join(' and ')}`;
  const ended = lastEnded(at, faults);
  if (ended?.healedAt === undefined) return `${time}, before the first fault`;
  return `${time}, ${formatDuration((at - ended.healedAt) / millisecond)} after ${faultName(ended)} had ended`;
}

/** The operation whose effect was lost or doubled, if the checker names one. */
export function originOf(evidence: Evidence, run: RunEvidence): Operation | undefined {
  const index = evidence.data?.['originIndex'];
  return typeof index === 'number'
    ? resolveOperations({ ...evidence, operations: [index] }, run, 1).records[0]
    : undefined;
}

/**
 * `add was acknowledged 4.1 s into the run, 0.2 s before kill on db-1`. A fault also destroys what was done before it,
 * so the nearest one is named.
 */
export function originText({ f, type, time }: Operation, faults: readonly FaultRecord[]): string {
  const what = `${f} ${type === 'ok' ? 'was acknowledged' : 'began'}`;
  const next = nextIfNearest(time, faults);
  if (next === undefined) return `${what} ${whenText(time, faults)}`;
  return `${what} ${whenText(time, [])}, ${formatDuration((next.startedAt - time) / millisecond)} before ${faultName(next)}`;
}

/** A fault that a violation is told with, and whether the violation's moment lies before, during or after it. */
export interface Blame {
  readonly fault: FaultRecord;
  readonly relation: 'before' | 'during' | 'after';
}

/** The faults that `whenText` names for this moment, or `originText` if it is that of an origin. */
export function blameFor(at: number, isOrigin: boolean, faults: readonly FaultRecord[]): readonly Blame[] {
  const active = faults.filter((fault) => isActive(fault, at));
  if (active.length > 0) return active.map((fault) => ({ fault, relation: 'during' }));
  const next = isOrigin ? nextIfNearest(at, faults) : undefined;
  if (next !== undefined) return [{ fault: next, relation: 'before' }];
  const ended = lastEnded(at, faults);
  return ended === undefined ? [] : [{ fault: ended, relation: 'after' }];
}

function lastEnded(at: number, faults: readonly FaultRecord[]): FaultRecord | undefined {
  return faults
    .filter(({ healedAt }) => healedAt !== undefined && healedAt < at)
    .sort((a, b) => (a.healedAt ?? 0) - (b.healedAt ?? 0))
    .at(-1);
}

/** The next fault to begin, unless an earlier one is nearer. */
function nextIfNearest(at: number, faults: readonly FaultRecord[]): FaultRecord | undefined {
  const [next] = faults.filter(({ startedAt }) => startedAt > at).sort((a, b) => a.startedAt - b.startedAt);
  if (next === undefined) return undefined;
  const isCloser = ({ startedAt, healedAt = at }: FaultRecord): boolean =>
    startedAt <= at && at - healedAt <= next.startedAt - at;
  return faults.some(isCloser) ? undefined : next;
}

/** `db stalls`. The storms of one run differ only in this. `undefined` for other faults. */
export function stormName(fault: FaultRecord): string | undefined {
  const facts = factsOf(fault, storm);
  return facts && `${facts.callee} ${facts.how}s`;
}
