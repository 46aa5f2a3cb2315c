/**
 * Rule: a node no longer leads once another node leads under a higher token.
 *
 * A node reads its own clock before it answers that it leads, so it did lead at some moment between the question and
 * the answer. The rule is broken if the successor *answered* that it leads before the old leader was even *asked*, and
 * the old leader still answered that it leads. Two leases then ran at once, even if nothing was written under them.
 * Equal times are concurrent.
 */
import type { FaultRecord, SignalSample } from '../../core/evidence/index.ts';
import { type Findings, mayHaveChangedClockRate } from '../evidence/index.ts';
import type { Clause } from './clauses.ts';

/** This metric is the token under which a node leads, or 0 when it doesn't lead. */
const claimName = 'leading_token';

interface Claim {
  readonly node: string;
  readonly token: number;
  readonly askedAt: number;
  readonly answeredAt: number;
}

/** Returns how many answers "I lead" were compared. */
export function checkOverlap(
  samples: readonly SignalSample[],
  faults: readonly FaultRecord[],
  findings: Findings<Clause>,
): number {
  // Leases rely on clocks that run at the right rate. If a fault changed the rate, two leases may overlap, and only
  // fencing protects the data.
  if (faults.some(mayHaveChangedClockRate)) return 0;
  let compared = 0;
  for (const [scope, samplesOfScope] of Map.groupBy(samples.filter(isClaim), ({ labels }) => labels?.['scope'] ?? '')) {
    const claims = samplesOfScope.map(
      ({ node, value = 0, time, answeredAt = time }): Claim => ({ node, token: value, askedAt: time, answeredAt }),
    );
    compared += claims.length;
    reportOverlaps(scope, claims, findings);
  }
  return compared;
}

/** Skips samples without the time of their answer: that answer may be from any time after the question. */
function isClaim({ name, value, answeredAt }: SignalSample): boolean {
  return name === claimName && (value ?? 0) > 0 && answeredAt !== undefined;
}

function reportOverlaps(scope: string, claims: readonly Claim[], findings: Findings<Clause>): void {
  const asked = [...claims].sort((a, b) => a.askedAt - b.askedAt);
  const answered = [...claims].sort((a, b) => a.answeredAt - b.answeredAt);
  let next = 0;
  let highest: Claim | undefined;
  for (const claim of asked) {
    for (let other = answered[next]; other !== undefined && other.answeredAt < claim.askedAt; other = answered[next]) {
      if (highest === undefined || other.token > highest.token) highest = other;
      next += 1;
    }
    if (highest === undefined || highest.token <= claim.token || highest.node === claim.node) continue;
    const laterMs = Math.round((claim.askedAt - highest.answeredAt) / 1e6);
    findings.violation('lease-overlap', {
      summary:
        `${claim.node} still led scope ${scope} under token ${claim.token} when it was asked, ${laterMs} ms after ${highest.node} had answered that it ` +
        `leads under token ${highest.token}: two leases ran at once.`,
      data: {
        scope,
        node: claim.node,
        token: claim.token,
        askedAt: claim.askedAt,
        successor: highest.node,
        higherToken: highest.token,
      },
    });
  }
}
