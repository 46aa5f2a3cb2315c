/**
 * Stats: how the operations of each function ended. A run in which no operation succeeded shows nothing about the
 * target.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import { timelinesOf } from '../core/evidence/timelines.ts';
import type { CheckResult, Evidence } from '../core/history/index.ts';
import { counted } from '../core/util/counted.ts';
import type { Checker } from './checker.ts';
import { pairCalls, type RecordedCall } from './evidence/index.ts';

const question = 'How did the operations of each function end?';

export const stats: Checker = { name: 'stats', question, subject: 'run', check: checkStats };

export function checkStats(evidence: RunEvidence): CheckResult {
  const calls = timelinesOf(evidence).flatMap(({ history }) => pairCalls(history));
  const totals = countEndings(calls);
  const rows = [...Map.groupBy(calls, ({ invocation }) => invocation.f)].map(([f, ofFunction]): Evidence => {
    const counts = countEndings(ofFunction);
    const share = counts.ok / ofFunction.length;
    return {
      kind: 'context',
      summary: `${f}: ${counts.ok} ok, ${counts.fail} fail, ${counts.info} info, ${counts.open} open; ${(100 * share).toFixed(1)} % ok.`,
      data: { f, ...counts, okShare: share, errors: countErrors(ofFunction) },
    };
  });
  const examined = { operations: calls.length, ...totals };
  if (calls.length === 0)
    return { verdict: 'unknown', question, summary: 'No operation was ever invoked.', examined, evidence: rows };
  const neverSucceeded = rows.filter(({ data }) => data?.['ok'] === 0).map(({ data }) => String(data?.['f']));
  if (totals.ok === 0) {
    return {
      verdict: 'unknown',
      question,
      summary: `None of ${calls.length} operations succeeded, so the run shows nothing.`,
      examined,
      evidence: rows,
    };
  }
  return {
    verdict: 'valid',
    question,
    summary:
      counted`${totals.ok} of ${calls.length} operation[s] succeeded, ${totals.fail} failed, ${totals.info + totals.open} [has|have] an unknown outcome` +
      `${neverSucceeded.length === 0 ? '' : `; functions without a success: ${neverSucceeded.join(', ')}`}.`,
    examined,
    evidence: rows,
  };
}

interface Endings {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Operations that never completed. */
  readonly open: number;
}

function countEndings(calls: readonly RecordedCall[]): Endings {
  const counts = { ok: 0, fail: 0, info: 0, open: 0 };
  for (const { completion } of calls) {
    if (completion === undefined) counts.open += 1;
    else if (completion.type !== 'invoke') counts[completion.type] += 1;
  }
  return counts;
}

function countErrors(calls: readonly RecordedCall[]): Readonly<Record<string, number>> {
  const byCode = Map.groupBy(
    calls.flatMap(({ completion }) => completion?.error?.code ?? []),
    (code) => code,
  );
  return Object.fromEntries([...byCode].map(([code, found]) => [code, found.length]));
}
