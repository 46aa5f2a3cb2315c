/**
 * Availability: the share of operations that were served, for each window, and the longest outage.
 *
 * `isServed` says which operations were served. This checker only reports: no figure makes a run valid or invalid.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import { timelinesOf } from '../core/evidence/timelines.ts';
import { type CheckResult, type Evidence, isServed } from '../core/history/index.ts';
import { counted } from '../core/util/counted.ts';
import { defined } from '../core/util/defined.ts';
import type { Checker } from './checker.ts';
import { pairCalls, type RecordedCall } from './evidence/index.ts';
import { callsInWindows, intendedAt } from './latency.ts';

const question = 'What share of operations was served, and for how long was none?';

export const availability: Checker = {
  name: 'availability',
  question,
  subject: 'run',
  applies: ({ history }) => history.some(({ type }) => type === 'ok'),
  check: checkAvailability,
};

export function wasServed({ completion }: RecordedCall): boolean {
  return isServed(completion);
}

interface Share {
  readonly invoked: number;
  readonly ok: number;
  readonly served: number;
}

export function checkAvailability(run: RunEvidence): CheckResult {
  const timelines = timelinesOf(run);
  const placed = [...callsInWindows(run)];
  const total = shareOf(placed.map(([call]) => call));
  const names = new Set(timelines.flatMap(({ windows }) => windows.map(({ name }) => name)));
  const rows = [...names].flatMap((name): readonly Evidence[] => {
    const share = shareOf(placed.flatMap(([call, windows]) => (windows.some((one) => one.name === name) ? call : [])));
    return share.invoked === 0 ? [] : [asEvidence(name, share)];
  });
  const [outage] = timelines
    .flatMap(({ history, part }) => {
      const longest = longestOutage(pairCalls(history).toSorted((a, b) => intendedAt(a) - intendedAt(b)));
      return longest === undefined ? [] : { ...longest, ...defined({ part }) };
    })
    .sort((a, b) => b.lengthMs - a.lengthMs);
  const examined = { ...total };
  const evidence = [
    ...rows,
    ...(outage === undefined
      ? []
      : [
          {
            kind: 'context' as const,
            summary: counted`The longest time without a served operation was ${(outage.lengthMs / 1000).toFixed(2)} s, from ${(outage.fromNs / 1e9).toFixed(2)} s on${outage.part ? ` in ${outage.part}` : ''}; ${outage.invoked} operation[s] [was|were] due in that time.`,
            data: { ...outage },
          },
        ]),
  ];
  if (total.ok === 0)
    return {
      verdict: 'unknown',
      question,
      summary: `None of ${total.invoked} operations succeeded.`,
      examined,
      evidence,
    };
  return {
    verdict: 'valid',
    question,
    summary: `${percent(total.served / total.invoked)} of ${total.invoked} operations were served, ${percent(total.ok / total.invoked)} succeeded.`,
    examined,
    evidence,
  };
}

function shareOf(calls: readonly RecordedCall[]): Share {
  let [ok, served] = [0, 0];
  for (const call of calls) {
    if (call.completion?.type === 'ok') ok += 1;
    if (wasServed(call)) served += 1;
  }
  return { invoked: calls.length, ok, served };
}

function asEvidence(window: string, share: Share): Evidence {
  const { invoked, ok, served } = share;
  return {
    kind: 'context',
    summary: `${window}: ${percent(served / invoked)} served, ${percent(ok / invoked)} succeeded, of ${invoked}.`,
    data: { window, ...share, okShare: ok / invoked, servedShare: served / invoked },
  };
}

function percent(share: number): string {
  return `${(100 * share).toFixed(share > 0.99 && share < 1 ? 2 : 1)} %`;
}

interface Outage {
  readonly fromNs: number;
  readonly lengthMs: number;
  readonly invoked: number;
}

/**
 * An outage begins with the first operation that is due after a served one has ended, and lasts until the next one is
 * served. A time without operations is not an outage.
 */
function longestOutage(calls: readonly RecordedCall[]): Outage | undefined {
  const last = calls.at(-1);
  if (last === undefined) return undefined;
  const intendedNs = calls.map(intendedAt);
  const servedNs = calls
    .flatMap((call) => (wasServed(call) && call.completion !== undefined ? [call.completion.time] : []))
    .sort((a, b) => a - b);
  let longest: Outage | undefined;
  let next = 0;
  for (const untilNs of [...servedNs, Math.max(intendedAt(last), servedNs.at(-1) ?? 0)]) {
    const fromNs = intendedNs[next];
    let invoked = 0;
    for (; next < intendedNs.length && (intendedNs[next] ?? 0) <= untilNs; next += 1) invoked += 1;
    if (fromNs === undefined || invoked === 0) continue;
    const lengthMs = (untilNs - fromNs) / 1e6;
    if (longest === undefined || lengthMs > longest.lengthMs) longest = { fromNs, lengthMs, invoked };
  }
  return longest;
}
