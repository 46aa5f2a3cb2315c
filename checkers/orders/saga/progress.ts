/**
 * Had the pipeline finished its work when the final state was read? Some rules hold only then: every order has ended,
 * and money and stock agree with that. If the pipeline had enough time and makes no more progress, unfinished work is a
 * violation. The result is `unknown` if the run was interrupted, if the pipeline is slow but still makes progress, or
 * if its leader changed recently (which happens on a machine that is too busy for the leases).
 */

import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { OrderLedger } from '../../../core/evidence/orders.ts';
import { counted } from '../../../core/util/counted.ts';
import { terminalStatuses } from '../evidence/index.ts';

/** How long a healed pipeline may take to finish its work. */
export const settleLimitMs = 20_000;

export type Progress =
  /** Either no work is left, or the pipeline had enough time for it. */
  { readonly settled: true } | { readonly settled: false; readonly reason: string };

export function progressOf(evidence: RunEvidence, ledger: OrderLedger): Progress {
  const unfinished = ledger.orders.filter(({ status }) => !terminalStatuses.has(status)).length;
  const reserved = (ledger.stock ?? []).filter((stock) => stock.reserved > 0).length;
  const isQuiet = unfinished === 0 && reserved === 0;
  // With eventual stock, units may still have to be sold or taken back even if none are reserved.
  if (isQuiet && ledger.unrest === undefined) return { settled: true };
  const remainingWork = isQuiet
    ? `${ledger.unrest ?? ''}.`
    : counted`${unfinished} order[s] [is|are] unfinished and ${reserved} SKU[s] [has|have] reservations.`;
  const quiesceWindow = evidence.windows.findLast(({ name }) => name === 'quiesce');
  const givenMs = quiesceWindow === undefined ? 0 : (quiesceWindow.to - quiesceWindow.from) / 1e6;
  if (ledger.unchangedForMs !== undefined && ledger.unchangedForMs < settleLimitMs && givenMs >= settleLimitMs) {
    const progressAgeSeconds = (ledger.unchangedForMs / 1000).toFixed(1);
    return {
      settled: false,
      reason: `The pipeline still made progress ${progressAgeSeconds} s before its final state was read: it is slow, and not known to be stuck; ${remainingWork}`,
    };
  }
  const leaderAgeMs = quiesceWindow === undefined ? 0 : (quiesceWindow.to - lastLeaderChange(evidence)) / 1e6;
  if (givenMs >= settleLimitMs && leaderAgeMs < settleLimitMs) {
    return {
      settled: false,
      reason: `A leader took over ${(leaderAgeMs / 1000).toFixed(1)} s before the end, and may take ${settleLimitMs / 1000} s to finish the remaining work; ${remainingWork}`,
    };
  }
  if (givenMs >= settleLimitMs) return { settled: true };
  return {
    settled: false,
    reason: `The pipeline was given ${(givenMs / 1000).toFixed(1)} s of the ${settleLimitMs / 1000} s that it may take to finish its work, and ${remainingWork}`,
  };
}

/** When a leader last took over, seen by a token higher than all before it in its scope; `-Infinity` when none did. */
function lastLeaderChange({ signals }: RunEvidence): number {
  const highest = new Map<string, number>();
  let changedAt = Number.NEGATIVE_INFINITY;
  for (const { name, labels, time, value } of signals) {
    if (name !== 'leader_token' || value === undefined) continue;
    const scope = labels?.['scope'] ?? '';
    if (value <= (highest.get(scope) ?? 0)) continue;
    highest.set(scope, value);
    changedAt = Math.max(changedAt, time);
  }
  return changedAt;
}
