/**
 * D4 to D6 compare the time after a storm with a capacity and a baseline that were measured before it. That is fair
 * only while the target has the same machine. Each function returns why a comparison says nothing, or `undefined`.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import { starvationIn } from '../starvation.ts';
import { beyondChance } from './counting.ts';
import type { Storm } from './facts.ts';
import type { Span } from './leaderless.ts';

/** Starvation for a smaller share of a span can't remove more goodput than the rules allow anyway. */
const harmfulShare = 0.1;

function starvedFor({ cpu }: RunEvidence, fromMs: number, toMs: number, spanMs = toMs - fromMs): string | undefined {
  const found = starvationIn(cpu, fromMs, toMs);
  return found !== undefined && found.forMs >= harmfulShare * spanMs ? found.reason : undefined;
}

/** Starvation leaves a backlog as the storm does, so the target gets T_max after it too. */
export function starvedWindow(
  evidence: RunEvidence,
  { healedMs, recoveryMs, windowMs }: Readonly<Record<'healedMs' | 'recoveryMs' | 'windowMs', number>>,
  startMs: number,
): string | undefined {
  return starvedFor(evidence, Math.max(healedMs, startMs - recoveryMs), startMs + windowMs, windowMs);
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
