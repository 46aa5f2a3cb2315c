/** Headlines for leaders and fencing tokens. */
import { pauseLeader } from '../../core/evidence/fencing.ts';
import { type FactsOf, factsOf, type RunEvidence } from '../../core/evidence/index.ts';
import type { Evidence } from '../../core/history/index.ts';
import { resolveTraffic } from '../evidence.ts';
import { formatDuration, listOf } from '../text/format.ts';
import type { Rule, Rules } from './rules.ts';

const lasting = true;
const accepted = '{replica} accepted a write from a replaced leader';
const held: Rule = { headline: `${accepted}, and still holds it`, lasting, explain: explainStaleWrite };

export const fencingRules: Rules = {
  fencing: {
    'stale-write-accepted': { headline: accepted, explain: explainStaleWrite },
    'stale-write-acknowledged': { headline: 'A quorum accepted a write from the replaced leader {from}' },
    'stale-write-held': held,
    'final-read-shows-stale-write': held,
    'final-read-hides-acknowledged-write': {
      headline: 'An acknowledged write of {key} is missing on {replica}',
      lasting,
    },
    'final-reads-differ': { headline: 'Reads of {key} depend on which replicas they ask', lasting },
    'one-value-per-version': { headline: 'Replicas hold different values of {key} under one version', lasting },
    'token-forgotten': { headline: '{replica} forgot a fencing token that it had acknowledged' },
    'token-unique': { headline: 'Two leaders had the same fencing token {token}' },
    'lease-overlap': { headline: '{node} still led after {successor} had taken over' },
  },
};

/** `order-3 had been the leader for 1.0 s. replica-1 and replica-3 refused the same write.` */
function explainStaleWrite(violation: Evidence, run: RunEvidence): string | undefined {
  const { data } = violation;
  const write = resolveTraffic(violation, run, Number.POSITIVE_INFINITY).records.at(-1);
  const pause = run.faults
    .map((fault) => factsOf(fault, pauseLeader))
    .find((facts) => facts?.oldToken === data?.['token'] && facts?.newLeader !== undefined);
  const arrivedAt = write?.forwardedAt;
  if (
    write === undefined ||
    arrivedAt === undefined ||
    pause?.newLeader === undefined ||
    pause.successorAt === undefined
  )
    return undefined;
  const ledSince = successorSince(pause, run);
  const sentences = [
    arrivedAt > ledSince
      ? `${pause.newLeader} had been the leader for ${formatDuration((arrivedAt - ledSince) / 1e6)}.`
      : undefined,
    refusalsOf(write, run),
  ].filter((sentence) => sentence !== undefined);
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** The harness asks from time to time who leads. The successor's first request under its token shows it earlier. */
export function successorSince(
  { scope, newToken = Number.POSITIVE_INFINITY, successorAt = Number.POSITIVE_INFINITY }: FactsOf<typeof pauseLeader>,
  { traffic }: RunEvidence,
): number {
  return traffic.reduce(
    (first, { fencingToken = 0, fenceScope = scope, forwardedAt = first }) =>
      fencingToken >= newToken && fenceScope === scope ? Math.min(first, forwardedAt) : first,
    successorAt,
  );
}

function refusalsOf(
  { key, fencingToken, requestDigest, from }: RunEvidence['traffic'][number],
  run: RunEvidence,
): string | undefined {
  const refused = run.traffic.filter(
    (one) =>
      one.from === from &&
      one.key === key &&
      one.fencingToken === fencingToken &&
      one.requestDigest === requestDigest &&
      one.problem === 'fenced',
  );
  const replicas = [...new Set(refused.map(({ to }) => to))].sort();
  return replicas.length === 0 ? undefined : `${listOf(replicas)} refused the same write.`;
}
