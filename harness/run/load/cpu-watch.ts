/**
 * Records whether the machine starves the run of CPU time. A sample holds up the proxies for a few milliseconds, so a
 * run starts this only when a verdict will depend on the target's speed.
 */
import type { CpuSample } from '../../../core/evidence/index.ts';
import { startCpuMeter } from '../../../drivers/index.ts';
import type { Run } from '../run.ts';

const intervalMs = 1000;

/** Writes to `run.seen.cpu` until the run ends. A second call does nothing. */
export function watchCpu({ runId, config, clock, stalls, seen, atEnd }: Run): void {
  if (seen.cpu !== undefined) return;
  const samples: CpuSample[] = [];
  seen.cpu = samples;
  const measure = startCpuMeter({ runId, inContainers: config.driver === 'docker' });
  let [from, stalledBeforeNs] = [clock.now(), stalls.totalNs()];
  const interval = setInterval(() => {
    const [to, stalledNs] = [clock.now(), stalls.totalNs()];
    samples.push({ from, to, ...measure(), stalled: (stalledNs - stalledBeforeNs) / (to - from) });
    [from, stalledBeforeNs] = [to, stalledNs];
  }, intervalMs);
  atEnd(() => clearInterval(interval));
}
