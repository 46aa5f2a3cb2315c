/**
 * Leadership: did a leader change only when a fault made it? A lease that is never renewed changes the leader again and
 * again, and the target still keeps every promise: some clients only wait longer. A machine that is too slow for the
 * leases does the same, so the result is never `invalid`.
 */

import type { FaultRecord, RunEvidence, SignalSample } from '../../core/evidence/index.ts';
import { lastScrapeIn } from '../../core/evidence/signals.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import type { Checker } from '../checker.ts';
import { resultMaker } from '../evidence/index.ts';

const question = 'Did leaders change only when a fault made them?';

export const leadership: Checker = {
  name: 'leadership',
  question,
  subject: 'run',
  applies: ({ signals }) => signals.some(isClaim),
  check: checkLeadership,
};

/** This metric is the token under which a node leads, or 0 when it doesn't lead. */
const claimName = 'leading_token';
/** A target may still change its leaders for so long after a fault. */
const aftermathNs = 5e9;
/**
 * A busy machine causes a change now and then. More than this, and more often than once in `rareNs`, is no coincidence.
 */
const changesMax = 2;
const rareNs = 10e9;

function isClaim({ name, value = 0 }: SignalSample): boolean {
  return name === claimName && value > 0;
}

export function checkLeadership({ signals, faults }: Pick<RunEvidence, 'signals' | 'faults'>): CheckResult {
  const claims = signals.filter(isClaim);
  const quietNs = quietTimeUntil(lastScrapeIn(signals), faults);
  const scopes = [...Map.groupBy(claims, ({ labels }) => labels?.['scope'] ?? '')].map(([scope, ofScope]) => {
    const changes = changesOf(ofScope);
    const withoutFault = changes.filter(
      (time) => !faults.some((fault) => time >= fault.startedAt && time <= endOf(fault)),
    );
    return { scope, changes: changes.length, withoutFault: withoutFault.length };
  });
  const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
  const examined = {
    claimsToLead: claims.length,
    changes: sum(scopes.map(({ changes }) => changes)),
    changesWithoutFault: sum(scopes.map(({ withoutFault }) => withoutFault)),
  };
  const result = resultMaker(question, examined);
  if (claims.length === 0) return result('unknown', 'No node said that it leads.');
  const restless = scopes.find(({ withoutFault }) => withoutFault > changesMax && withoutFault * rareNs > quietNs);
  if (restless === undefined)
    return result(
      'valid',
      counted`Leaders changed ${examined.changes} time[s], ${examined.changesWithoutFault} time[s] without a fault.`,
    );
  const { scope, withoutFault } = restless;
  return result(
    'unknown',
    `The leader ${scope === '' ? '' : `of ${scope} `}changed ${withoutFault} times in ${Math.round(quietNs / 1e9)} s without a fault. ` +
      'Perhaps its lease is not renewed, or this machine is too slow for such short leases.',
  );
}

/** When a node led under a new token for the first time, apart from the first of all. */
function changesOf(claims: readonly SignalSample[]): readonly number[] {
  const firstSeen = new Map<number, number>();
  for (const { value = 0, time } of claims) firstSeen.set(value, Math.min(firstSeen.get(value) ?? time, time));
  return [...firstSeen.values()].sort((a, b) => a - b).slice(1);
}

function endOf({ healedAt = Number.POSITIVE_INFINITY }: FaultRecord): number {
  return healedAt + aftermathNs;
}

/** How long there was neither a fault nor its aftermath. */
function quietTimeUntil(last: number, faults: readonly FaultRecord[]): number {
  let quiet = 0;
  let from = 0;
  for (const fault of faults.toSorted((a, b) => a.startedAt - b.startedAt)) {
    quiet += Math.max(0, fault.startedAt - from);
    from = Math.max(from, endOf(fault));
  }
  return quiet + Math.max(0, last - from);
}
