/** Helpers for the tests of generators. */
import type { Operation, Process } from '../../../../core/history/index.ts';
import { type Generator, nsPerMs } from '../types.ts';
import { type SimulateOptions, type Simulation, simulate } from './simulate.ts';

/** Invocations as `[time ms, process, f]`. */
export function invocations(history: readonly Operation[]): [timeMs: number, process: Process, f: string][] {
  return history.filter(({ type }) => type === 'invoke').map(({ time, process, f }) => [time / nsPerMs, process, f]);
}

/** The functions of all invocations, in order. */
export function functions(simulation: Simulation): string[] {
  return invocations(simulation.history).map(([, , f]) => f);
}

/** Simulates a generator, by default with one process. */
export function run(generator: Generator, options: Partial<SimulateOptions> = {}): Simulation {
  return simulate({ concurrency: 1, ...options, generator });
}
