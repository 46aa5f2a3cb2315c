/**
 * Overtime: if the load leaves open whether the target has recovered, the same clients go on at a low rate until it is
 * clear. They keep their connections, since a client's own pool may be what doesn't recover. The checker `recovery`
 * judges the result.
 */
import { kindsAwaited, recovery } from '../../../../checkers/index.ts';
import { isServed } from '../../../../core/history/index.ts';
import { defaults } from '../../../config/index.ts';
import { type Deployment, heal, type Run } from '../../../runs/index.ts';
import { delay, type Generator, nsPerMs, until } from '../../../workloads/index.ts';
import { watchCpu } from './cpu-watch.ts';

/** Little enough for a target to work off a backlog, and enough to try a rare kind of operation several times. */
const ratePerSecondMax = 10;

/** The operations of the overtime; `undefined` if there is no need. Writes `run.seen.recovery`. */
export async function overtime(
  run: Run,
  deployment: Deployment,
  operations: Generator,
  signal: AbortSignal,
): Promise<Generator | undefined> {
  const { config, recorder, seen, stalls, clock, observer } = run;
  if (config.checkers?.includes(recovery.name) === false) return undefined;
  const withinMs = config.recoverWithinMs ?? defaults.recoverWithinMs;
  seen.recovery = { withinMs };
  const awaited = new Set(kindsAwaited(recorder.operations, seen.faults));
  if (awaited.size === 0 || signal.aborted) return undefined;
  await heal(run, deployment);
  observer.phase('recovery');
  watchCpu(run);
  observer.note(
    `not served again so far: ${[...awaited].join(', ')}; the load goes on for at most ${withinMs / 1000} s`,
  );
  const from = clock.now();
  const stalledBefore = stalls.totalNs();
  seen.recovery = { withinMs, overtime: { from, to: from, isUsedUp: false } };
  let read = recorder.operations.length;
  const isOver = (to: number): boolean => {
    for (const event of recorder.operations.slice(read)) if (isServed(event)) awaited.delete(event.f);
    read = recorder.operations.length;
    const isUsedUp = to - from - (stalls.totalNs() - stalledBefore) >= withinMs * nsPerMs;
    seen.recovery = { withinMs, overtime: { from, to, isUsedUp } };
    return isUsedUp || awaited.size === 0;
  };
  const ratePerSecond = Math.min(
    ratePerSecondMax,
    run.seen.fitted?.ratePerSecond ?? config.rate ?? run.workload.defaults.ratePerSecond,
  );
  return until(isOver, delay(1000 / ratePerSecond, operations));
}
