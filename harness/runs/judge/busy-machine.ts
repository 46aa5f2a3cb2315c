/** Names the machine when it is the likely reason why a run proved nothing. This never changes a verdict. */
import { starvationIn } from '../../../checkers/index.ts';
import type { Run } from '../run.ts';

/** Starvation for a smaller share of the run explains little. */
const notableShare = 0.25;

/** One sentence without its full stop, with the flag that helps. `undefined`: the run had the CPU time it needed. */
export function blameMachine({
  config,
  workload,
  seen,
}: Pick<Run, 'config' | 'workload' | 'seen'>): string | undefined {
  // The CPU time of nodes that the run has not started would count as that of other processes.
  if (config.attach !== undefined) return undefined;
  const cause = starvationOf(seen) ?? slownessOf(seen);
  if (cause === undefined) return undefined;
  const rate = seen.ratePerSecond ?? seen.fitted?.ratePerSecond ?? config.rate ?? workload.defaults.ratePerSecond;
  return `${cause}; try --rate ${Number((rate / 2).toPrecision(2))}, or a quieter machine`;
}

function starvationOf({ cpuUnderLoad: samples = [] }: Run['seen']): string | undefined {
  const [fromMs, toMs] = [(samples[0]?.from ?? 0) / 1e6, (samples.at(-1)?.to ?? 0) / 1e6];
  const starvation = starvationIn(samples, fromMs, toMs);
  if (starvation === undefined || starvation.forMs < notableShare * (toMs - fromMs)) return undefined;
  return `this machine was too busy for the run: ${starvation.causes}`;
}

/** A CPU quota or a slow disk doesn't show in the samples. */
function slownessOf({ fitted }: Run['seen']): string | undefined {
  if (fitted === undefined || fitted.isServed) return undefined;
  return `this machine was too slow for the run: it didn't serve ${fitted.ratePerSecond} operations a second without faults`;
}
