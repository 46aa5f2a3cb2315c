/** What differs for a system that the run did not start. */
import { execa } from 'execa';
import { UsageError } from '../../config/index.ts';
import { pastBrokenPools } from '../journeys/index.ts';
import type { Copy } from './copy.ts';
import type { Order } from './journal.ts';

/** Further trials would show the damage of an earlier one. */
export class Spoilt extends Error {}

export const withoutReset = 'a trial has spoilt the system, and no --reset renews it';
const resetWithinMs = 600_000;

export interface Handling {
  readonly ages: boolean;
  /** Comes between two copies. `undefined`: there can't be a second. */
  readonly renew: ((signal: AbortSignal) => Promise<void>) | undefined;
  readonly notices: readonly string[];
}

export function handlingOf({ config, options: { ages, allowWrites, reset } }: Order): Handling {
  if (config.attach === undefined) {
    if (reset === undefined) return { ages, renew: () => Promise.resolve(), notices: [] };
    const happened = '--reset is for --attach; a system that the run has started is started anew';
    throw new UsageError({ code: 'conflicting-settings', happened, advice: 'leave out --reset' });
  }
  const foreign = 'the run did not start the system, so it';
  return {
    ages: ages && allowWrites,
    renew: reset === undefined ? undefined : (signal) => runReset(reset, signal),
    notices: [
      ...(ages && !allowWrites ? [`${foreign} waits for timers; --allow-writes lets it set timestamps back`] : []),
      ...(reset === undefined ? [`${foreign} can't reset it; --reset takes a command for that`] : []),
    ],
  };
}

async function runReset(command: string, cancelSignal: AbortSignal): Promise<void> {
  const options = { cancelSignal, timeout: resetWithinMs, stdin: 'ignore', stdout: 'ignore', reject: false } as const;
  const { failed, shortMessage, stderr } = await execa('sh', ['-c', command], options);
  if (failed) throw new Spoilt(`--reset failed: ${stderr.trim().split('\n').at(-1) || shortMessage}`);
}

/** What these customers leave half done must be finished before anything is learned. */
export async function mendPools(copy: Copy, journeys: readonly string[]): Promise<void> {
  const { run, stage, settle } = copy;
  let visits = 0;
  for (const name of journeys)
    await pastBrokenPools(run, () => {
      visits += 1;
      return copy.visit(name, { retries: true, afterSpared: settle });
    });
  if (visits > journeys.length) await run.clock.sleep(stage.horizonMs, run.signal);
  await settle();
}
