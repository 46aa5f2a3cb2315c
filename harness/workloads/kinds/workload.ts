/**
 * A workload defines operations, their rate, their meaning, and the checkers that can judge them. The target defines
 * how operations become requests. Each workload has its own file, and one line in `harness/registry.ts`.
 */

import type { Arrivals } from '../../../core/contracts/arrivals.ts';
import type { Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import type { OperationMeaning, RunClientsOptions } from '../client/index.ts';
import {
  createRandom,
  delay,
  filter,
  type Generator,
  resumable,
  type Seed,
  stagger,
  timeLimit,
} from '../generator/index.ts';
import type { JourneyOutline } from '../journeys/messages.ts';
import type { Scripts } from './scripts.ts';

/** All but `closed` are open loops: operations begin on schedule, even when earlier ones have not completed. */
export type ArrivalKind = Arrivals | 'paced' | 'closed';

const burstEverySeconds = { poisson: undefined, bursts: 1, mixed: 3 } as const;

export interface WorkloadFunction extends OperationMeaning {
  /** The workload is still useful for a target that doesn't support this operation. */
  readonly dispensable?: true;
}

export type WorkloadFunctions = Readonly<Record<string, WorkloadFunction>>;

export interface WorkloadDefaults {
  readonly ratePerSecond: number;
  readonly concurrency: number;
  /** An operation that takes longer has an unknown outcome. */
  readonly opDeadlineMs: number;
  /** Absent: `poisson`. */
  readonly arrivals?: Arrivals;
}

export interface LoadOptions {
  readonly seed: Seed;
  /** Makes the keys of this run different from those of earlier runs, when the target may contain earlier data. */
  readonly keySuffix?: string | undefined;
  /** The target. A workload may use what its domain says there. */
  readonly target?: object | undefined;
  /** How long new operations begin. */
  readonly timeMs: number;
  /** Asked whenever the time is up: how many milliseconds to add. */
  readonly extend?: () => number;
  /** Operations a second; ignored when `arrivals` is `closed`. */
  readonly rate?: number | undefined;
  /** Asked for each arrival: the rate that has replaced `rate`, if any. */
  readonly loweredRate?: () => number | undefined;
  readonly concurrency?: number | undefined;
  readonly opDeadlineMs?: number | undefined;
  /** Default: `poisson`. */
  readonly arrivals?: ArrivalKind | undefined;
  /** How many scheduled operations can wait for a free process. Any more are never started. */
  readonly backlogLimit?: number | undefined;
}

export type Load = Pick<RunClientsOptions, 'generator' | 'concurrency' | 'opDeadlineMs'> & {
  /** The operations that would have followed this history of the load, without a schedule. */
  resume?(history: readonly Operation[]): Generator;
};

export interface Workload {
  readonly name: string;
  /** One sentence, for `harness list workloads`. */
  readonly description: string;
  readonly defaults: WorkloadDefaults;
  /** Names of the checkers that can judge its history. */
  readonly checkers: readonly string[];
  /** The results can only be judged with the final state of the target. */
  readonly needsBooks?: true;
  /** What its checkers leave out because the target doesn't describe it. The verdict names each. */
  notJudged?(target: object): readonly string[];
  /** For each role, how many requests with an effect one operation causes on average. */
  readonly callsPerOperation?: Readonly<Record<string, number>>;
  /** What has to be there before the first operation, such as accounts with money. The `setup` of a target gets it. */
  readonly initial?: unknown;
  /** Its operations are these journeys, which need nothing of the target. */
  readonly journeys?: readonly JourneyOutline[];
  /** What `harness explore` tries on a target that exports no journeys. */
  readonly scripts?: Scripts;
  /** The meaning of each operation, by its name `f`. */
  readonly functions: WorkloadFunctions;
  /** An endless sequence of its operations, without a schedule. Every key that they write to ends in `keySuffix`. */
  operations(seed: Seed, keySuffix?: string, target?: object): Generator;
  /**
   * Operations after the faults, such as a last read, once the target is quiet. `history`: all operations so far.
   * Absent: none.
   */
  lastOperations?(keySuffix: string, history: readonly Operation[]): Generator;
  /** Its operations on a schedule, in the form that `runClients` needs. */
  load(options: LoadOptions): Load;
}

/** Adds `load`, which is the same for all workloads. */
export function withLoad(workload: Omit<Workload, 'load'>): Workload {
  return { ...workload, load: (options) => loadOf(workload, options) };
}

/** Operations that the workload needs, but for which these requests of a target have no entry. */
export function missingIn(requests: object, { functions }: Workload): readonly string[] {
  return Object.entries(functions).flatMap(([name, { dispensable }]) =>
    dispensable === true || Object.hasOwn(requests, name) ? [] : [name],
  );
}

/** The same workload without the operations for which the target has no request. */
export function limitedTo(requests: object, workload: Workload): Workload {
  const functions = Object.fromEntries(
    Object.entries(workload.functions).filter(([name]) => Object.hasOwn(requests, name)),
  );
  const operations: Workload['operations'] = (seed, keySuffix, target) =>
    filter(({ f }) => Object.hasOwn(functions, f), workload.operations(seed, keySuffix, target));
  return withLoad({ ...workload, functions, operations });
}

function loadOf(
  { name, defaults, operations }: Pick<Workload, 'name' | 'defaults' | 'operations'>,
  options: LoadOptions,
): Load {
  const { seed, keySuffix, target, arrivals = 'poisson', rate = defaults.ratePerSecond, backlogLimit } = options;
  const intervalMs = 1000 / rate;
  const pace = { ...defined({ backlogLimit }), slowdown: () => rate / (options.loweredRate?.() ?? rate) };
  const { generator, resume } = resumable(operations(seed, keySuffix, target));
  const scheduled = (): Generator => {
    switch (arrivals) {
      case 'poisson':
      case 'bursts':
      case 'mixed':
        return stagger(intervalMs, generator, createRandom(seed, `workload/${name}/arrivals`), {
          ...pace,
          burstEverySeconds: burstEverySeconds[arrivals],
        });
      case 'paced':
        return delay(intervalMs, generator, pace);
      case 'closed':
        return generator;
    }
  };
  return {
    generator: timeLimit(options.timeMs, scheduled(), options.extend),
    resume,
    concurrency: options.concurrency ?? defaults.concurrency,
    opDeadlineMs: options.opDeadlineMs ?? defaults.opDeadlineMs,
  };
}
