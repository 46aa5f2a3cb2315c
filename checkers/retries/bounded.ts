/**
 * Bounded: retries add only a limited load, whatever fails.
 * - D1: a caller makes at most A attempts in one round of an operation;
 * - D2: whenever a process retries, at time s, R(s−τ, s] ≤ β·F(s−τ, s] + m·τ + 1 holds for it. R and F are its retries
 *   and first attempts, as it labels them. The rule holds for each process alone, because the windows of different
 *   processes need not align;
 * - D3: over all layers, repeated requests ≤ β for each operation and layer, plus the floors. The proxy counts them,
 *   whatever the callers say. This finds layers that each stay within their own limit but multiply each other's
 *   retries;
 * - D4: after the stall, after any fault that outlasted it, and after the grace, the requests in every window stay
 *   below the capacity.
 */
import type { RunEvidence, TrafficRecord } from '../../core/evidence/index.ts';
import type { Findings } from '../evidence/index.ts';
import type { Attempt } from './attempts.ts';
import { starvedCalibration, starvedWindow } from './busy-machine.ts';
import type { Clause } from './clauses.ts';
import { beyondChance, countIn, countUpTo } from './counting.ts';
import type { Storm } from './facts.ts';
import type { Horizon } from './recovery.ts';

export interface BoundedFigures {
  readonly firstAttempts: number;
  readonly retries: number;
  /** Requests for each operation, from the stall to the end of the grace. */
  readonly amplification: number;
  /** The operations that reached the link in that time. */
  readonly stormOperations: number;
  readonly mostAttempts: number;
  /** How many windows D4 checked. */
  readonly capacityWindows: number;
  /** Why the machine may be the cause of a window above the capacity. */
  readonly highButStarved?: string;
}

/**
 * A budget counts a retry when it is sent, but the proxy sees it when it arrives. A request delayed by this much may be
 * seen in a later window than it was sent in. The delay can be longer if the proxy or the caller stood still.
 */
const witnessSkewMs = 100;

export function checkBounded(
  storm: Storm,
  attempts: readonly Attempt[],
  evidence: RunEvidence,
  horizon: Horizon | undefined,
  findings: Findings<Clause>,
): BoundedFigures {
  const mostAttempts = checkAttempts(storm, attempts, findings);
  const sent = sentWhen(storm, attempts, evidence.traffic);
  checkBudget(storm, sent, findings);
  const retries = attempts.filter(({ isRetry }) => isRetry).length;
  return {
    firstAttempts: attempts.length - retries,
    retries,
    ...checkEndToEnd(storm, attempts, findings),
    mostAttempts,
    ...(horizon === undefined ? { capacityWindows: 0 } : checkCapacity(storm, attempts, evidence, horizon, findings)),
  };
}

/**
 * D1. Attempts are numbered within one round. A saga may request an operation again in a later round; D2 and D3 count
 * those requests. They also catch callers that number their attempts wrongly.
 */
function checkAttempts({ faultId, facts }: Storm, attempts: readonly Attempt[], findings: Findings<Clause>): number {
  const tooMany = attempts.filter(({ record }) => (record.attempt ?? 0) > facts.attemptsMax);
  const reported = new Set<string>();
  for (const { record, operation, asker } of tooMany) {
    const name = `${asker} ${operation} ${record.round ?? 0}`;
    if (reported.has(name)) continue;
    reported.add(name);
    findings.violation('D1-attempts', {
      summary: `${record.from} made attempt ${record.attempt ?? 0} of ${operation}, but at most ${facts.attemptsMax} are allowed.`,
      traffic: [record.id],
      data: {
        storm: faultId,
        bounded: false,
        operation,
        from: record.from,
        attempt: record.attempt,
        attemptsMax: facts.attemptsMax,
      },
    });
  }
  return attempts.reduce((most, { record }) => Math.max(most, record.attempt ?? 0), 0);
}

/** D2: compares the retries that a process certainly sent in a window with the first attempts that it may have sent. */
function checkBudget({ faultId, facts }: Storm, sent: readonly Sent[], findings: Findings<Clause>): void {
  const { budgetShare, budgetFloorPerSecond, budgetWindowMs } = facts;
  const floor = (budgetFloorPerSecond * budgetWindowMs) / 1000 + 1;
  let instants = 0;
  let worst:
    | {
        readonly from: string;
        readonly atMs: number;
        readonly retries: number;
        readonly firsts: number;
        readonly allowed: number;
      }
    | undefined;
  // First attempts of all terms count for one budget. Retries are counted within one term, because after it the process
  // may be a new one.
  for (const [from, ofProcess] of Map.groupBy(sent, ({ from }) => from)) {
    const firsts = ofProcess.filter(({ isRetry }) => !isRetry);
    const [firstsSince, firstsBy] = [sorted(firsts, 'sinceMs'), sorted(firsts, 'byMs')];
    const retriesByAsker = Map.groupBy(
      ofProcess.filter(({ isRetry }) => isRetry),
      ({ asker }) => asker,
    );
    for (const retries of retriesByAsker.values()) {
      const [retriesSince, retriesBy] = [sorted(retries, 'sinceMs'), sorted(retries, 'byMs')];
      for (const atMs of retriesBy) {
        const certainRetries = countUpTo(retriesBy, atMs) - countUpTo(retriesSince, atMs - budgetWindowMs);
        const possibleFirsts = countUpTo(firstsSince, atMs) - countUpTo(firstsBy, atMs - budgetWindowMs);
        const allowed = budgetShare * possibleFirsts + floor;
        if (certainRetries <= allowed) continue;
        instants += 1;
        if (worst === undefined || certainRetries - allowed > worst.retries - worst.allowed)
          worst = { from, atMs, retries: certainRetries, firsts: possibleFirsts, allowed };
      }
    }
  }
  if (worst === undefined) return;
  findings.violation('D2-budget', {
    summary:
      `In the ${budgetWindowMs / 1000} s before ${(worst.atMs / 1000).toFixed(3)} s ${worst.from} made ${worst.retries} retries for ${worst.firsts} first attempts; ` +
      `its budget allows ${worst.allowed.toFixed(1)}. The budget was exceeded at ${instants} instants.`,
    data: { storm: faultId, bounded: false, instants, ...worst },
  });
}

/** The earliest and the latest time at which an attempt can have been sent. */
interface Sent {
  readonly from: string;
  readonly asker: string;
  readonly isRetry: boolean;
  readonly sinceMs: number;
  readonly byMs: number;
}

/**
 * The latest time is when the proxy saw the attempt. The earliest time is when the proxy last saw any request of this
 * caller, less the skew: the caller or the proxy may have stood still since. A silence of more than half a window is
 * ignored.
 *
 * On a busy machine, one request may wait for a connection or for the proxy while others pass. It is then only certain
 * that the caller had not yet given up when the request ended. Requests that did time out show how late callers give
 * up.
 */
function sentWhen({ facts }: Storm, attempts: readonly Attempt[], traffic: readonly TrafficRecord[]): readonly Sent[] {
  const seenMsByCaller = new Map(
    [...Map.groupBy(traffic, ({ from }) => from)].map(([from, calls]) => [
      from,
      calls.map(({ receivedAt }) => receivedAt / 1e6).sort((a, b) => a - b),
    ]),
  );
  const lateness = attempts.map(({ record, atMs }) =>
    record.outcome === 'caller-closed' ? record.endedAt / 1e6 - atMs - facts.timeoutMs : 0,
  );
  // A caller that is late by more than half a window never gives up. It says nothing about the other callers.
  const mostLateMs = lateness.reduce((most, ms) => (ms > facts.budgetWindowMs / 2 ? most : Math.max(most, ms)), 0);
  const longestWaitMs = facts.timeoutMs + mostLateMs + witnessSkewMs;
  return attempts.map(({ record, asker, isRetry, atMs }) => {
    const seenMs = seenMsByCaller.get(record.from) ?? [];
    const lastSeenMs = seenMs[countUpTo(seenMs, atMs - witnessSkewMs) - 1] ?? Number.NEGATIVE_INFINITY;
    const silentSinceMs = lastSeenMs > atMs - facts.budgetWindowMs / 2 ? lastSeenMs : atMs - witnessSkewMs;
    return {
      from: record.from,
      asker,
      isRetry,
      sinceMs: Math.min(silentSinceMs, record.endedAt / 1e6 - longestWaitMs),
      byMs: atMs,
    };
  });
}

function sorted(sent: readonly Sent[], which: 'sinceMs' | 'byMs'): readonly number[] {
  return sent.map((one) => one[which]).sort((a, b) => a - b);
}

/**
 * Counts each term of a process as a caller with its own budget, because it may be a new process. This can only allow
 * more retries, never fewer.
 */
function askersIn(attempts: readonly Attempt[], afterMs: number, upToMs: number): number {
  return new Set(attempts.filter(({ atMs }) => atMs > afterMs && atMs <= upToMs).map(({ asker }) => asker)).size;
}

/** D3. Any time T touches at most T/τ + 1 budget windows, each with its floor. */
function checkEndToEnd(
  { faultId, facts }: Storm,
  attempts: readonly Attempt[],
  findings: Findings<Clause>,
): Pick<BoundedFigures, 'amplification' | 'stormOperations'> {
  const { budgetShare, budgetFloorPerSecond, budgetWindowMs, clientProcesses, graceMs } = facts;
  const fromMs = facts.stallStartedAt / 1e6;
  const toMs = facts.stallEndedAt / 1e6 + graceMs;
  const within = attempts.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
  const operations = new Set(within.map(({ operation }) => operation)).size;
  const firsts = attempts.filter(
    ({ atMs, isFirstSeen }) => isFirstSeen && atMs >= fromMs - budgetWindowMs && atMs < toMs,
  ).length;
  const repeated = within.filter(({ isFirstSeen }) => !isFirstSeen).length;
  const windows = Math.floor((toMs - fromMs) / budgetWindowMs) + 1;
  const processes = Math.max(clientProcesses, askersIn(attempts, fromMs - budgetWindowMs, toMs));
  const allowed = budgetShare * firsts + windows * ((processes * budgetFloorPerSecond * budgetWindowMs) / 1000 + 1);
  const amplification = operations === 0 ? 0 : within.length / operations;
  if (repeated > allowed) {
    findings.violation('D3-end-to-end', {
      summary:
        `From the stall to the end of the grace, ${operations} operations made ${within.length} requests (${amplification.toFixed(2)} each): ` +
        `${repeated} were repeated, but all budgets together allow ${allowed.toFixed(1)}.`,
      data: { storm: faultId, bounded: false, operations, calls: within.length, repeated, allowed, amplification },
    });
  }
  return { amplification, stormOperations: operations };
}

/** D4. Allows for the random variation of a load below the capacity. */
function checkCapacity(
  { faultId, facts }: Storm,
  attempts: readonly Attempt[],
  evidence: RunEvidence,
  horizon: Horizon,
  findings: Findings<Clause>,
): Pick<BoundedFigures, 'capacityWindows' | 'highButStarved'> {
  const callsMs = attempts.map(({ atMs }) => atMs);
  const capacity = (facts.capacityPerSecond * horizon.windowMs) / 1000;
  const fromMs = horizon.healedMs + facts.graceMs;
  let windows = 0;
  let doubt = {};
  let worst = { startMs: 0, calls: 0 };
  for (let startMs = fromMs; startMs + horizon.windowMs <= horizon.endMs; startMs += horizon.stepMs) {
    const calls = countIn(callsMs, startMs, startMs + horizon.windowMs);
    windows += 1;
    if (calls <= capacity + beyondChance * Math.sqrt(capacity)) continue;
    const highButStarved =
      starvedCalibration(evidence) ?? starvedWindow(evidence, { faultId, facts }, horizon, startMs);
    if (highButStarved !== undefined) doubt = { highButStarved };
    else if (calls > worst.calls) worst = { startMs, calls };
  }
  if (worst.calls > 0) {
    findings.violation('D4-capacity', {
      summary:
        `In the ${(horizon.windowMs / 1000).toFixed(1)} s from ${(worst.startMs / 1000).toFixed(1)} s, after the grace, there were ${worst.calls} requests, ` +
        `more than the ${capacity.toFixed(0)} that the callee can carry out.`,
      data: { storm: faultId, bounded: false, ...worst, windowMs: horizon.windowMs, capacity },
    });
  }
  return { capacityWindows: windows, ...doubt };
}
