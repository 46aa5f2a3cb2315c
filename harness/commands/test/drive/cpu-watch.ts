/**
 * Records whether the machine starves the run of CPU time. A sample holds up the proxies for a few milliseconds, so a
 * run takes one each second only when a verdict will depend on the target's speed.
 */
import { setImmediate } from 'node:timers/promises';
import type { CpuSample } from '../../../../core/evidence/index.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { followProcesses, startCpuMeter } from '../../../../drivers/index.ts';
import type { Run } from '../../../runs/index.ts';

/** Writes to `run.seen.cpu`, for the checkers. A second call does nothing. */
export function watchCpu(run: Run): void {
  run.seen.cpu ??= sampleCpu(run, 1000);
}

/** Writes to `run.seen.cpuUnderLoad`. These samples are too rare to show in latencies. Call it once for each copy. */
export function watchCpuUnderLoad(run: Run): void {
  const isFurtherCopy = run.seen.cpuUnderLoad !== undefined;
  if (isFurtherCopy && run.seen.cpu !== undefined) run.seen.cpu = sampleCpu(run, 1000, run.seen.cpu);
  run.seen.cpuUnderLoad = sampleCpu(run, 5000, run.seen.cpuUnderLoad);
}

/**
 * A sample reads every process of all lanes. If those are many, it comes later, and takes only this share of a core.
 */
const sparing = { share: 0.01, restMsMax: 4000 };

/** By copy. */
const followed = new WeakMap<Run, ReturnType<typeof followProcesses>>();

/** The result grows until this copy is stopped. */
function sampleCpu(run: Run, intervalMs: number, earlier: readonly CpuSample[] = []): readonly CpuSample[] {
  const { runId, config, clock, stalls, atEnd } = run;
  const samples = [...earlier];
  const ownProcesses = followed.get(run) ?? followProcesses({ runId, inContainers: config.driver === 'docker' });
  followed.set(run, ownProcesses);
  const measure = startCpuMeter(ownProcesses);
  let [from, stalledBeforeNs] = [clock.now(), stalls.totalNs()];
  let restUntil = 0;
  const interval = setInterval(() => {
    const [to, stalledNs, before] = [clock.now(), stalls.totalNs(), process.threadCpuUsage()];
    if (to < restUntil) return;
    samples.push({ from, to, ...measure(), stalled: (stalledNs - stalledBeforeNs) / (to - from) });
    [from, stalledBeforeNs] = [to, stalledNs];
    const { user, system } = process.threadCpuUsage(before);
    restUntil = to + nsOf(Math.min(sparing.restMsMax, (user + system) / 1000 / sparing.share));
  }, intervalMs);
  atEnd(() => clearInterval(interval));
  return samples;
}

const spinMs = 300;

/** Keeps this process busy for a moment, without holding up the proxies. Resolves with the CPU share that it got. */
export async function shareOfOneCpu(): Promise<number> {
  const [fromMs, before] = [performance.now(), process.cpuUsage()];
  while (performance.now() - fromMs < spinMs) await setImmediate();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / (performance.now() - fromMs);
}
