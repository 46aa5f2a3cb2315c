/**
 * Latency: how long operations took, counted from when they were meant to begin. Counting from when the client could
 * send a request would leave out the waiting that a stalled target causes (coordinated omission; Tene, "How NOT to
 * Measure Latency", 2013).
 *
 * This checker only reports: no figure makes a run valid or invalid.
 */

import { countedAtUnder, type FaultRecord, type RunEvidence, type RunWindow } from '../core/evidence/index.ts';
import { timelinesOf } from '../core/evidence/timelines.ts';
import type { CheckResult, Evidence } from '../core/history/index.ts';
import type { Checker } from './checker.ts';
import { createDurationCounter, type DurationCounter, pairCalls, type RecordedCall } from './evidence/index.ts';

const question = 'How long did operations take, from when they were meant to begin?';

export const latency: Checker = {
  name: 'latency',
  question,
  subject: 'run',
  applies: ({ history }) => history.some(({ type }) => type === 'ok'),
  check: checkLatency,
};

/** Windows with load. Operations that were meant to begin outside them count only under `all`. */
const loadWindows: ReadonlySet<RunWindow['name']> = new Set(['warm-up', 'clean-before', 'faults', 'clean-after']);

/** When the operation was meant to begin, nanoseconds. */
export function intendedAt({ invocation }: RecordedCall): number {
  return invocation.intended ?? invocation.time;
}

/** The moment that decides in which window a call counts. */
export function momentUnder(faults: readonly FaultRecord[]): (call: RecordedCall) => number {
  const countedAt = countedAtUnder(faults);
  return (call) => countedAt(intendedAt(call), call.completion?.time ?? Number.POSITIVE_INFINITY);
}

interface Row {
  readonly f: string;
  readonly window: string;
  readonly durations: DurationCounter;
  /**
   * Operations that never completed, or with an unknown outcome. They are not in `durations`, so the true quantiles may
   * be higher.
   */
  unanswered: number;
}

/** The calls of all lanes, each with the windows in which it counts. */
export function* callsInWindows(evidence: RunEvidence): Iterable<readonly [RecordedCall, readonly RunWindow[]]> {
  for (const { history, windows, faults } of timelinesOf(evidence)) {
    const momentOf = momentUnder(faults);
    for (const call of pairCalls(history)) {
      const at = momentOf(call);
      yield [call, windows.filter(({ from, to }) => at >= from && at < to)];
    }
  }
}

export function checkLatency(run: RunEvidence): CheckResult {
  const rows = new Map<string, Row>();
  const all = createDurationCounter();
  const rowOf = (f: string, window: string): Row => {
    const name = `${f} ${window}`;
    const row = rows.get(name) ?? { f, window, durations: createDurationCounter(), unanswered: 0 };
    rows.set(name, row);
    return row;
  };
  for (const [call, windows] of callsInWindows(run)) {
    const { invocation, completion } = call;
    const window = windows.find(({ name }) => loadWindows.has(name));
    const ofCall = [rowOf(invocation.f, 'all'), ...(window === undefined ? [] : [rowOf(invocation.f, window.name)])];
    if (completion === undefined || completion.type === 'info') for (const row of ofCall) row.unanswered += 1;
    // Refusals are left out. They are quick, so counting them would make an overloaded target look fast.
    else if (completion.type === 'ok') {
      const milliseconds = (completion.time - intendedAt(call)) / 1e6;
      all.add(milliseconds);
      for (const { durations } of ofCall) durations.add(milliseconds);
    }
  }
  const total = all.quantiles();
  const examined = {
    ok: total.count,
    unanswered: [...rows.values()].reduce((sum, row) => sum + (row.window === 'all' ? row.unanswered : 0), 0),
  };
  const evidence = [...rows.values()].map(asEvidence);
  if (total.count === 0)
    return {
      verdict: 'unknown',
      question,
      summary: 'No operation succeeded, so there is no latency to report.',
      examined,
      evidence,
    };
  return {
    verdict: 'valid',
    question,
    summary: `${total.count} successful operations took ${total.p50Ms.toFixed(1)} ms (median), ${total.p99Ms.toFixed(1)} ms (99 %), at most ${total.maxMs.toFixed(1)} ms.`,
    examined,
    evidence,
  };
}

function asEvidence({ f, window, durations, unanswered }: Row): Evidence {
  const quantiles = durations.quantiles();
  const { count, p50Ms, p99Ms, maxMs } = quantiles;
  const figures =
    count === 0
      ? 'none succeeded'
      : `${p50Ms.toFixed(1)} ms (median), ${p99Ms.toFixed(1)} ms (99 %), at most ${maxMs.toFixed(1)} ms`;
  return {
    kind: 'context',
    summary: `${f}, ${window}: ${figures}${unanswered === 0 ? '' : `; ${unanswered} with an unknown outcome`}.`,
    data: { f, window, ...quantiles, unanswered },
  };
}
