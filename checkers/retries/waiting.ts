/**
 * Finds the times when all customers were waiting for a response. Their number is limited, and a waiting customer makes
 * no new request. So fewer requests do not mean less demand then. They are themselves a sign that the service is kept
 * down.
 */

import type { RunEvidence } from '../../core/evidence/index.ts';
import { NEMESIS } from '../../core/history/index.ts';
import type { Span } from './leaderless.ts';

/**
 * Share of the highest number of open operations that counts as all. When one ends, its customer needs a moment to
 * begin the next.
 */
const allButShare = 0.9;

export function waitingSpans({ history, windows }: Pick<RunEvidence, 'history' | 'windows'>): readonly Span[] {
  const faultsFromMs = (windows.find(({ name }) => name === 'clean-before')?.to ?? 0) / 1e6;
  const moments: { readonly atMs: number; readonly open: number }[] = [];
  let open = 0;
  let most = 0;
  /** The highest number of open operations before the first fault. This many are normal. */
  let usual = 0;
  for (const { process, type, time } of history) {
    if (process === NEMESIS) continue;
    const atMs = time / 1e6;
    open += type === 'invoke' ? 1 : -1;
    most = Math.max(most, open);
    if (atMs < faultsFromMs) usual = most;
    moments.push({ atMs, open });
  }
  return moments.flatMap((moment, at) =>
    moment.open > usual && moment.open >= allButShare * most
      ? [{ fromMs: moment.atMs, toMs: moments[at + 1]?.atMs ?? moment.atMs }]
      : [],
  );
}

/** The part of a window that these spans cover. */
export function shareCovered(spans: readonly Span[], fromMs: number, toMs: number): number {
  const coveredMs = spans.reduce(
    (sum, span) => sum + Math.max(0, Math.min(span.toMs, toMs) - Math.max(span.fromMs, fromMs)),
    0,
  );
  return coveredMs / (toMs - fromMs);
}
