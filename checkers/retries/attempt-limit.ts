/**
 * D1 under every fault: on the link that the target names, a caller makes at most `attemptsMax` attempts in one round.
 * The proxy counts them, so this also finds a library that retries below the caller's own loop.
 */

import { nodesOfRole, type RunEvidence, type RunOutline, type TrafficRecord } from '../../core/evidence/index.ts';
import { type AttemptLimit, attemptLimitOf } from '../../core/evidence/retries.ts';
import type { Operation } from '../../core/history/index.ts';
import { maxOf } from '../../core/util/extremes.ts';
import { type Findings, isCopy, pairCalls } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';
import { roundsOf } from './rounds.ts';
import { hasFailed, type Series, seriesOf } from './same-request.ts';

export interface CountedAttempts {
  readonly limit: AttemptLimit;
  readonly requests: number;
  /** Rounds in which all allowed attempts failed, and the caller stopped. Only these show that it keeps the limit. */
  readonly usedUp: number;
  /** Rounds with too many attempts, the longest first. */
  readonly tooLong: readonly Series[];
  /** Rounds with too many attempts for one operation, while clients repeated theirs. */
  readonly unclear: number;
  /** The first request of each round whose own number is too high. */
  readonly numberedTooHigh: readonly TrafficRecord[];
}

/** Selects the requests that callers sent on the link of `retries`. */
export function onLimitedLink(run: RunOutline): (record: TrafficRecord) => boolean {
  const edge = attemptLimitOf(run)?.edge;
  if (edge === undefined) return () => false;
  const [callers, callees] = [nodesOfRole(run, edge.fromRole), nodesOfRole(run, edge.toRole)];
  return (record) => callers.has(record.from) && callees.has(record.to) && !isCopy(record);
}

/** `undefined` if the target promises no limit. */
export function countAttempts(evidence: RunEvidence): CountedAttempts | undefined {
  const limit = attemptLimitOf(evidence);
  if (limit === undefined) return undefined;
  const { attemptsMax, timeoutMs } = limit;
  const { traffic, faults, history } = evidence;
  const records = traffic.filter(onLimitedLink(evidence)).sort((a, b) => a.receivedAt - b.receivedAt);
  const firstFaultAt = faults.reduce((first, { startedAt }) => Math.min(first, startedAt), Number.POSITIVE_INFINITY);
  const rounds = seriesOf(records, firstFaultAt, timeoutMs * 1e6)
    .filter(({ length }) => length >= attemptsMax)
    .flatMap((series) => roundsOf(series, limit, faults));
  const isTooHigh = ({ attempt = 0 }: TrafficRecord) => attempt > attemptsMax;
  const longer = rounds.filter((round) => round.length > attemptsMax && !round.some(isTooHigh));
  const repeats = longer.length === 0 ? [] : repeatedOperations(history);
  const tooLong = longer.filter((round) => round.length > attemptsMax * (1 + mostRepeatsDuring(round, repeats)));
  const numbered = Map.groupBy(
    records.filter(isTooHigh),
    (record) => `${record.from} ${nameOf(record)} ${record.round}`,
  );
  return {
    limit,
    requests: records.length,
    usedUp: rounds.filter(
      (round) => round.length === attemptsMax && round.every((record) => hasFailed(record, timeoutMs * 1e6)),
    ).length,
    tooLong: tooLong.sort((a, b) => b.length - a.length),
    unclear: longer.length - tooLong.length,
    numberedTooHigh: [...numbered.values()].flatMap((round) => round.slice(0, 1)),
  };
}

export function reportTooLong({ limit: { attemptsMax }, tooLong }: CountedAttempts, findings: Findings<Clause>): void {
  for (const round of tooLong) {
    const [first, last] = [round[0], round.at(-1)];
    if (first === undefined || last === undefined) continue;
    const [operation, seconds] = [nameOf(first), (last.receivedAt - first.receivedAt) / 1e9];
    findings.violation('D1-attempts', {
      summary: `${first.from} sent ${operation} ${round.length} times in ${seconds.toFixed(1)} s, but \`retries\` allows at most ${attemptsMax} attempts.`,
      traffic: round.map(({ id }) => id),
      data: { operation, from: first.from, attempt: round.length, attemptsMax },
    });
  }
}

export function reportNumbers({ limit, numberedTooHigh }: CountedAttempts, findings: Findings<Clause>): void {
  for (const record of numberedTooHigh) {
    const { id, from, attempt } = record;
    findings.violation('D1-attempts', {
      summary: `${from} made attempt ${attempt} of ${nameOf(record)}, but \`retries\` allows at most ${limit.attemptsMax}.`,
      traffic: [id],
      data: { operation: nameOf(record), from, attempt, attemptsMax: limit.attemptsMax },
    });
  }
}

function nameOf({ step, method, path, idempotencyKey }: TrafficRecord): string {
  if (step !== undefined) return step;
  return idempotencyKey === undefined
    ? `the same ${method} ${path}`
    : `${method} ${path} with the key ${idempotencyKey}`;
}

interface Repeat {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/**
 * Operations that a client sent again, such as an order under its first key. The caller may begin a new round for each
 * of them at once. Their value names their key; other operations with one key are different ones on the same object.
 */
function repeatedOperations(history: readonly Operation[]): readonly Repeat[] {
  const named = pairCalls(history).flatMap(({ invocation: { f, key, value, time }, completion }) =>
    key !== undefined && typeof value === 'object' && Object.values(value ?? {}).includes(key)
      ? [{ name: `${f} ${key}`, from: time, to: completion?.time ?? Number.POSITIVE_INFINITY }]
      : [],
  );
  return [...Map.groupBy(named, ({ name }) => name).values()].flatMap((same) => same.slice(1));
}

/** Requests don't say for which operation they are made, so this takes the one that was repeated most. */
function mostRepeatsDuring(round: Series, repeats: readonly Repeat[]): number {
  const [firstAt, lastAt] = [round[0]?.receivedAt ?? 0, round.at(-1)?.receivedAt ?? 0];
  const during = repeats.filter(({ from, to }) => from <= lastAt && to >= firstAt);
  return maxOf([0, ...[...Map.groupBy(during, ({ name }) => name).values()].map(({ length }) => length)]);
}
