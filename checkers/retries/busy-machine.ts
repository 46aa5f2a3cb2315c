/**
 * D4 to D6 compare the time after a storm with a capacity and a baseline that were measured before it. That is fair
 * only while the target has the same machine. Each function returns why a comparison says nothing, or `undefined`.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import { starvationIn } from '../starvation.ts';
import type { Attempt } from './attempts.ts';
import { beyondChance } from './counting.ts';
import { longestRecoveryMs, type Storm } from './facts.ts';
import type { Span } from './leaderless.ts';

/** Starvation for a smaller share of a span can't remove more goodput than the rules allow anyway. */
const harmfulShare = 0.1;

function starvedFor({ cpu }: RunEvidence, fromMs: number, toMs: number, spanMs = toMs - fromMs): string | undefined {
  const found = starvationIn(cpu, fromMs, toMs);
  return found !== undefined && found.forMs >= harmfulShare * spanMs ? found.reason : undefined;
}

/** Starvation leaves a backlog as the storm does, so the target gets the T_max of so long a pause after it. */
export function starvedWindow(
  evidence: RunEvidence,
  { facts }: Storm,
  { healedMs, recoveryMs, windowMs }: Readonly<Record<'healedMs' | 'recoveryMs' | 'windowMs', number>>,
  startMs: number,
): string | undefined {
  const pauseMs = starvationIn(evidence.cpu, healedMs, startMs)?.forMs ?? 0;
  const backlogMs = Math.max(recoveryMs, longestRecoveryMs(facts, pauseMs) ?? 0);
  return starvedFor(evidence, Math.max(healedMs, startMs - backlogMs), startMs + windowMs, windowMs);
}

/** The measured capacity may then be too low. Samples begin with the calibration, which the load follows. */
export function starvedCalibration(evidence: RunEvidence): string | undefined {
  const [first] = evidence.cpu ?? [];
  const load = evidence.windows.find(({ name }) => name !== 'deploy');
  return first && load && starvedFor(evidence, first.from / 1e6, load.from / 1e6);
}

/** Beside a baseline that the machine has lowered, a target that stays down would seem to have recovered. */
export function starvedBaseline(
  evidence: RunEvidence,
  { facts }: Storm,
  { fromMs, toMs, successes }: Span & { readonly successes: number },
): string | undefined {
  const wanted = ((1 - harmfulShare) * facts.offeredPerSecond * (toMs - fromMs)) / 1000;
  return successes < wanted - beyondChance * Math.sqrt(wanted) ? starvedFor(evidence, fromMs, toMs) : undefined;
}

/**
 * A starved leader loses its lease. Its successor has a fresh circuit breaker and budget, so goodput that is back only
 * then doesn't show that the caller which met the storm would have recovered.
 */
export function starvedTakeover(
  { cpu }: RunEvidence,
  attempts: readonly Attempt[],
  { healedMs, windowMs }: Readonly<Record<'healedMs' | 'windowMs', number>>,
  backAfterMs: number | undefined,
): string | undefined {
  const inStorm = new Set(attempts.filter(({ atMs }) => atMs < healedMs).map(({ asker }) => asker));
  const takeover = attempts.find(({ asker }) => !inStorm.has(asker));
  if (takeover === undefined || backAfterMs === undefined || takeover.atMs >= healedMs + backAfterMs + windowMs)
    return undefined;
  return starvationIn(cpu, takeover.atMs - windowMs, takeover.atMs)?.reason;
}
