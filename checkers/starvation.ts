/**
 * Finds the times in which the machine starved the run of CPU time. A rule that judges the target's speed can't blame
 * it for those. A target that uses up the CPUs by itself, for example by its retries, is not starved.
 */
import type { CpuSample } from '../core/evidence/index.ts';

/** Less than this is the usual noise of a shared machine. */
const notableShare = 0.15;
/**
 * On two cores, threads of the reference pipeline wait for 0.1 to 0.4 of the time alone, and 0.8 beside two busy loops.
 */
const longWaitShare = 0.5;

export interface Starvation {
  readonly forMs: number;
  /** What was measured, as a part of a sentence. */
  readonly reason: string;
  /** The part of `reason` that says where the CPU time went. */
  readonly causes: string;
}

/** The starvation within a span of the run; `undefined` if there was none, or if nothing was measured. */
export function starvationIn(
  cpu: readonly CpuSample[] | undefined,
  fromMs: number,
  toMs: number,
): Starvation | undefined {
  const overlapMs = ({ from, to }: CpuSample): number => Math.min(to / 1e6, toMs) - Math.max(from / 1e6, fromMs);
  const starved = (cpu ?? []).filter((sample) => overlapMs(sample) > 0 && isStarved(sample));
  if (starved.length === 0) return undefined;
  const forMs = starved.reduce((sum, sample) => sum + overlapMs(sample), 0);
  const cause = (kind: 'others' | 'steal' | 'stalled', words: (percent: number) => string): readonly string[] => {
    const mean = starved.reduce((sum, sample) => sum + sample[kind] * overlapMs(sample), 0) / forMs;
    return mean < notableShare / 4 ? [] : [words(Math.round(100 * mean))];
  };
  const causes = [
    ...cause('others', (percent) => `processes outside the run took ${percent} % of the CPUs`),
    ...cause('steal', (percent) => `the hypervisor withheld ${percent} % of the CPUs`),
    ...cause('stalled', (percent) => `the harness stood still for ${percent} % of that time`),
  ].join(', ');
  return { forMs, causes, reason: `the machine starved the run for ${(forMs / 1000).toFixed(0)} s (${causes})` };
}

function isStarved({ others, steal, waited, stalled }: CpuSample): boolean {
  // Other processes do no harm as long as they only use what the run leaves.
  return steal + stalled + (waited >= longWaitShare ? others : 0) >= notableShare;
}
