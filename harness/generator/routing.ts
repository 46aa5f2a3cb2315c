/**
 * Assigns generators to workers.
 *
 *     any(clients(reserve([[2, writers]], readers)), nemesis(faults))
 */
import { NEMESIS, type Process } from '../../core/history/index.ts';
import { soonest } from './choice.ts';
import { type Generator, type GeneratorContext, restrict, workerOf, wrapNext } from './types.ts';

/** Runs a generator only on the workers that `mayUse` accepts. The generator receives only the events of these workers. */
export function onWorkers(mayUse: (worker: Process) => boolean, generator: Generator): Generator {
  return {
    op: (context) => wrapNext(generator.op(restrict(context, mayUse)), (next) => onWorkers(mayUse, next)),
    update: (context, event) =>
      mayUse(workerOf(event.process, context.concurrency))
        ? onWorkers(mayUse, generator.update(restrict(context, mayUse), event))
        : onWorkers(mayUse, generator),
  };
}

/** Runs a generator on client workers only. */
export function clients(generator: Generator): Generator {
  return onWorkers((worker) => worker !== NEMESIS, generator);
}

/** Runs a generator on the nemesis only. */
export function nemesis(generator: Generator): Generator {
  return onWorkers((worker) => worker === NEMESIS, generator);
}

/** Client worker → its position among the client workers of the context. `reserve` and `perKey` divide the workers by this position. */
export function clientPositions(context: GeneratorContext): ReadonlyMap<Process, number> {
  const workers = context.processes.flatMap((process) => (process === NEMESIS ? [] : [process % context.concurrency]));
  return new Map(workers.sort((a, b) => a - b).map((worker, position) => [worker, position]));
}

/**
 * Reserves workers: the first `count` for the first generator, the next ones for the second, and so on. `rest` gets all others. So slow
 * operations of one generator can't block the workers of another.
 */
export function reserve(parts: readonly (readonly [count: number, generator: Generator])[], rest: Generator): Generator {
  const bounds: number[] = [];
  let bound = 0;
  for (const [count] of parts) {
    bound += count;
    bounds.push(bound);
  }
  return reserveFrom(bounds, [...parts.map(([, generator]) => generator), rest], 0);
}

function reserveFrom(bounds: readonly number[], generators: readonly Generator[], turn: number): Generator {
  /** Worker → index of its generator. The nemesis, if the context has it, belongs to `rest`. */
  const owners = (context: GeneratorContext): ((worker: Process) => number) => {
    const positions = clientPositions(context);
    return (worker) => {
      const position = positions.get(worker) ?? Number.POSITIVE_INFINITY;
      const part = bounds.findIndex((bound) => position < bound);
      return part === -1 ? bounds.length : part;
    };
  };
  return {
    op: (context) => {
      const owner = owners(context);
      const results = generators.map((generator, part) => generator.op(restrict(context, (worker) => owner(worker) === part)));
      return soonest(generators, results, turn, (next, nextTurn) => reserveFrom(bounds, next, nextTurn));
    },
    update: (context, event) => {
      const owner = owners(context);
      const part = owner(workerOf(event.process, context.concurrency));
      const updated = generators.map((generator, index) =>
        index === part
          ? generator.update(
              restrict(context, (worker) => owner(worker) === part),
              event,
            )
          : generator,
      );
      return reserveFrom(bounds, updated, turn);
    },
  };
}

/** Runs a separate copy of the generator on every process. A new process number that replaces a retired one starts with a new copy. */
export function eachProcess(generator: Generator): Generator {
  return eachFrom(generator, new Map(), 0);
}

function eachFrom(original: Generator, copies: ReadonlyMap<Process, Generator>, turn: number): Generator {
  return {
    op: (context) => {
      const generators = context.processes.map((process) => copies.get(process) ?? original);
      const results = generators.map((generator, index) => generator.op(narrow(context, context.processes[index] as Process)));
      return soonest(generators, results, turn, (following, nextTurn) =>
        eachFrom(original, new Map(context.processes.map((process, index) => [process, following[index] as Generator])), nextTurn),
      );
    },
    update: (context, event) => {
      const { process } = event;
      const updated = new Map(copies);
      // A retired process number is never used again.
      if (event.type === 'info' && process !== NEMESIS) updated.delete(process);
      else updated.set(process, (copies.get(process) ?? original).update(narrow(context, process), event));
      return eachFrom(original, updated, turn);
    },
  };
}

function narrow(context: GeneratorContext, process: Process): GeneratorContext {
  return { ...context, processes: [process], free: context.free.includes(process) ? [process] : [] };
}
