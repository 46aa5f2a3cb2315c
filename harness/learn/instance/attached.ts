/** What differs for a system that the run did not start. */

import path from 'node:path';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import { execute } from '../../customers/index.ts';
import { type PreparedRun, pastBrokenPools, type RunPlace, runFiles } from '../../runs/index.ts';
import { Halt } from './halt.ts';
import type { Instance } from './instance.ts';

const resetWithinMs = 600_000;

export interface Handling {
  readonly ages: boolean;
  /** Comes between two instances. `undefined`: there can't be a second. */
  readonly renew: ((place: RunPlace) => Promise<void>) | undefined;
  readonly notices: readonly string[];
}

export function handlingOf({ config, workload }: Pick<PreparedRun, 'config' | 'workload'>): Handling {
  const { ages = true, allowWrites = false, reset } = config;
  const checksEverything = workload.scripts !== undefined || workload.journeys?.some((one) => one.hasCheckAll);
  if (config.attach === undefined) {
    if (reset === undefined) return { ages, renew: () => Promise.resolve(), notices: [] };
    const happened = '--reset is for --attach; the run restarts a system that it has started itself';
    throw new UsageError({ code: 'conflicting-settings', happened, advice: 'leave out --reset' });
  }
  // Only a repetition without ageing shows that a violation is not due to it, and that needs fresh data.
  const mayAge = allowWrites && (reset !== undefined || !checksEverything);
  const foreign = 'the run did not start the system, so it';
  const flags = checksEverything ? ' with --reset' : '';
  return {
    ages: ages && mayAge,
    renew: reset === undefined ? undefined : (place) => runReset(reset, place),
    notices: [
      ...(ages && !mayAge ? [`${foreign} waits for timers; --allow-writes${flags} lets it set timestamps back`] : []),
      ...(reset === undefined ? [`${foreign} can't reset it; --reset takes a command for that`] : []),
    ],
  };
}

async function runReset(command: string, { directory, signal }: RunPlace): Promise<void> {
  const log = path.join(directory, runFiles.resetLog);
  const { isSuccess, how } = await execute(['sh', '-c', command], { log, signal, deadlineMs: resetWithinMs });
  if (!isSuccess) throw new Halt(`--reset ${how}; its output is in ${log}`);
}

/** What these customers leave half done must be finished before anything is learned. */
export async function mendPools(
  instance: Instance,
  config: ResolvedConfig,
  journeys: readonly string[],
): Promise<void> {
  const { clock, signal, settler } = instance.system;
  let visits = 0;
  for (const name of journeys)
    await pastBrokenPools({ config, clock, signal }, () => {
      visits += 1;
      return instance.visit(name, { retries: true });
    });
  if (visits > journeys.length) await settler.outlastTimers(clock.now(), signal);
  await instance.settle();
  // Attaching has reset its connections, so these are no crashes without a fault.
  instance.takeEnds();
}
