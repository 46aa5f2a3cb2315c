import type { CpuSample, RunEvidence } from '../../core/evidence/index.ts';

/** The evidence with samples of a quiet machine, except between these seconds. */
export function onBusyMachine(
  evidence: RunEvidence,
  [from, to]: readonly [number, number],
  busy: Partial<CpuSample> = { others: 0.7, waited: 0.6 },
): RunEvidence {
  const cpu = Array.from({ length: 80 }, (_, second) => ({
    from: second * 1e9,
    to: (second + 1) * 1e9,
    others: 0.03,
    steal: 0.02,
    waited: 0.1,
    stalled: 0,
    ...(second >= from && second < to ? busy : {}),
  }));
  return { ...evidence, cpu };
}
