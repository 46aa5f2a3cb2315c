/** Gives nodes more time to become ready while they still work, as on a migration or a build on a busy machine. */
import { collectLog, logBytes } from './logs.ts';
import type { DeployOptions } from './options.ts';

/** In multiples of the usual time. A node may also spin, or print the same error for ever. */
export const overtimeFactor = 4;
const windowMs = 10_000;
const samples = 20;
/** An idle node wakes up too, for its timers and for the probes. */
const busySamplesLeast = 4;

type Options = Pick<DeployOptions, 'driver' | 'plane' | 'ends' | 'runDirectory' | 'sleep'>;

/** Resolves after `timeoutMs`, or later once none of the nodes works any more. Rejects when the signal aborts. */
export async function untilIdle(
  options: Options,
  unready: () => readonly string[],
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const watchMs = Math.min(windowMs, timeoutMs / 2);
  const endsOf = new Map(unready().map((node) => [node, options.ends.countOf(node)]));
  // More time doesn't help a node that keeps ending.
  const starting = (): readonly string[] =>
    unready().filter((node) => options.ends.countOf(node) <= (endsOf.get(node) ?? 0) + 1);
  await options.sleep(timeoutMs - watchMs, signal);
  while (await showWork(options, starting(), watchMs, signal)) signal.throwIfAborted();
}

/** Does one of them print something, write to another service, or use the CPU? */
export async function showWork(
  { driver, plane, runDirectory, sleep }: Options,
  nodes: readonly string[],
  watchMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const printed = async (): Promise<number> => {
    await Promise.all(nodes.map((node) => collectLog(driver, node)));
    return nodes.reduce((bytes, node) => bytes + logBytes(runDirectory, node), 0);
  };
  const before = await printed();
  const seen = { writes: 0, busySamples: 0 };
  const stop = plane.onTraffic(({ from, effect = 'none' }) => {
    if (nodes.includes(from) && effect !== 'none') seen.writes += 1;
  });
  try {
    for (let left = samples; left > 0; left -= 1) {
      await sleep(watchMs / samples, signal);
      if ((await Promise.all(nodes.map(async (node) => driver.isComputing?.(node)))).includes(true))
        seen.busySamples += 1;
    }
  } finally {
    stop();
  }
  return seen.writes > 0 || seen.busySamples >= busySamplesLeast || (await printed()) > before;
}
