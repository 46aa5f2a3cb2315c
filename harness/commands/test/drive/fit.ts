/**
 * Fits the default rate of the reference pipeline to the machine. The warm-up is repeated at lower rates until its
 * operations are served. They all stay in the history, because the checkers must know every order that was placed.
 */
import { servedShareIn } from '../../../../checkers/index.ts';
import type { Run } from '../../../runs/index.ts';
import { shareOfOneCpu } from './cpu-watch.ts';

/** Shares of the default rate, in the order in which they are tried. With less, a fault would meet too few requests. */
const shares = [1, 1 / 2, 1 / 4, 1 / 6];
const leastServed = 0.9;
/** In a shorter warm-up, nodes are still compiling their code, and every machine looks slow. */
const shortestWarmUpMs = 2000;

type FittedRun = Pick<Run, 'plan' | 'clock' | 'workload' | 'recorder' | 'remarks' | 'seen'>;

/** Call it when the warm-up begins. Resolves once a rate is served, or the lowest has been tried. */
export type Fit = (signal: AbortSignal) => Promise<void>;

/** Call it before the load. A lowered rate is in `run.seen.fitted`, which the arrivals follow. */
export async function prepareToFit(run: FittedRun, measureCpuShare = shareOfOneCpu): Promise<Fit | undefined> {
  const { plan, workload, remarks, seen } = run;
  if (plan.warmUpMs < shortestWarmUpMs) return undefined;
  // On a busy machine, two seconds at the full rate would cost cold nodes their leader. So higher rates are not tried.
  // Nodes have a lower priority than the harness, and get much less than its share.
  const expected = (await measureCpuShare()) ** 2;
  const tried = shares.slice(shares.findLastIndex((share) => share >= Math.min(1, expected)));
  const usual = workload.defaults.ratePerSecond;
  const choose = (round: number, isServed = true): void => {
    const ratePerSecond = Math.ceil(usual * (tried[round] ?? 1));
    if (ratePerSecond < usual) seen.fitted = { ratePerSecond, addedMs: round * plan.warmUpMs, isServed };
  };
  choose(0);
  return async (signal) => {
    for (const round of tried.keys()) {
      choose(round);
      if (await warmUp(run, signal)) break;
      choose(round, false);
    }
    if (seen.fitted === undefined) return;
    remarks.add({
      text: `the warm-up lowered the load from ${usual} to ${seen.fitted.ratePerSecond} operations a second to fit this machine`,
      preventsValid: false,
    });
  };
}

/** Waits for one warm-up. Were the operations of its first half served by its end? */
async function warmUp({ plan, clock, recorder }: FittedRun, signal: AbortSignal): Promise<boolean> {
  const from = clock.now();
  await clock.sleep(plan.warmUpMs, signal);
  const { operations } = recorder;
  const halfNs = (plan.warmUpMs / 2) * 1e6;
  // Operations that still wait for a free client are not in the history. The last one that began shows their delay.
  const { time = 0, intended = time } = operations.findLast(({ type }) => type === 'invoke') ?? {};
  return time - intended < halfNs && servedShareIn(operations, from, from + halfNs) >= leastServed;
}
