/**
 * The generator protocol. A generator decides which operation comes next. It is a pure value that never changes.
 *
 * It has two functions: `op` returns the next operation for a context, and the generator to use after it. `update`
 * returns the generator to use after an event. The caller (the client runner or the simulator) always keeps the latest
 * generator. Because generators never change, a combinator may call `op` of a child generator and ignore the result.
 */
import type { Operation, Process } from '../../../core/history/index.ts';

/** Nanoseconds in a millisecond; options are in milliseconds, the clock is in nanoseconds. */
export const nsPerMs = 1_000_000;

/** The time, and the processes that a generator may use now. */
export interface GeneratorContext {
  /** Nanoseconds since the run began. */
  readonly time: number;
  /** The number of client workers. */
  readonly concurrency: number;
  /** Processes that this generator may use, one for each worker. */
  readonly processes: readonly Process[];
  /** The idle ones among `processes`, longest idle first. */
  readonly free: readonly Process[];
}

/** An operation that has no process and no time yet. */
export interface OperationTemplate {
  readonly f: string;
  readonly value?: unknown;
  readonly key?: string;
  /** Only this process may perform the operation. While the process is busy, the generator waits. */
  readonly process?: Process;
}

/** An operation ready to be invoked. */
export interface Invocation {
  readonly f: string;
  readonly value: unknown;
  readonly key?: string;
  readonly process: Process;
  /**
   * The scheduled start, in nanoseconds. It is earlier than the context's time if the operation had to wait for a free
   * process.
   */
  readonly time: number;
}

/**
 * Counts arrivals that will never be invoked, because the backlog was full or the time limit ended while they waited.
 */
export interface GeneratorNote {
  readonly type: 'missed';
  readonly count: number;
}

export type GeneratorResult =
  /** The generator has no more operations. */
  | { readonly kind: 'done' }
  /**
   * No operation now. Call `op` again when a process is free, or at `until` (nanoseconds). `waiting` arrivals are
   * queued.
   */
  | { readonly kind: 'pending'; readonly until?: number; readonly waiting: number; readonly next: Generator }
  | { readonly kind: 'note'; readonly note: GeneratorNote; readonly next: Generator }
  | { readonly kind: 'invoke'; readonly invocation: Invocation; readonly next: Generator };

export interface Generator {
  op(context: GeneratorContext): GeneratorResult;
  /**
   * Called for every recorded invocation and completion, also those of other generators. The context is the one after
   * the event.
   */
  update(context: GeneratorContext, event: Operation): Generator;
}

export const done = { kind: 'done' } as const satisfies GeneratorResult;

/** A generator without operations. */
export const nothing: Generator = { op: () => done, update: () => nothing };

/** The same result, with `wrap` applied to the next generator. Every combinator with one child uses this. */
export function wrapNext(result: GeneratorResult, wrap: (next: Generator) => Generator): GeneratorResult {
  // Spelled out, because each operation passes here once for every combinator, and `...` takes V8 much longer.
  switch (result.kind) {
    case 'done':
      return result;
    case 'note':
      return { kind: 'note', note: result.note, next: wrap(result.next) };
    case 'invoke':
      return { kind: 'invoke', invocation: result.invocation, next: wrap(result.next) };
    case 'pending': {
      const { until, waiting } = result;
      const next = wrap(result.next);
      return until === undefined ? { kind: 'pending', waiting, next } : { kind: 'pending', until, waiting, next };
    }
  }
}

/** A result that waits for a free process or an event, without a time. */
export function pending(next: Generator): GeneratorResult {
  return { kind: 'pending', waiting: 0, next };
}
