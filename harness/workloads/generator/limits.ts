/** Limits the duration of a generator, and filters its operations. */

import {
  done,
  type Generator,
  type GeneratorContext,
  type GeneratorResult,
  type Invocation,
  nothing,
  nsPerMs,
  wrapNext,
} from './types.ts';

/**
 * Ends the generator `durationMs` after the first call of `op`. Arrivals that are still waiting then are counted as
 * missed. Whenever the time is up, `extend` may add milliseconds to it.
 */
export function timeLimit(durationMs: number, generator: Generator, extend?: () => number): Generator {
  return {
    op: (context) => timeLimitUntil(context.time + durationMs * nsPerMs, generator, extend).op(context),
    update: (context, event) => timeLimit(durationMs, generator.update(context, event), extend),
  };
}

function timeLimitUntil(end: number, generator: Generator, extend?: () => number): Generator {
  return {
    op: (context) => {
      const moreMs = context.time >= end ? (extend?.() ?? 0) : 0;
      if (moreMs > 0) return timeLimitUntil(end + moreMs * nsPerMs, generator, extend).op(context);
      // An arrival at exactly `end` is outside the limit, so the context ends 1 ns before.
      if (context.time >= end) return abandon(generator, { ...context, time: end - 1, free: [] });
      const result = wrapNext(generator.op(context), (next) => timeLimitUntil(end, next, extend));
      if (result.kind !== 'pending') return result;
      return { ...result, until: Math.min(result.until ?? Number.POSITIVE_INFINITY, end) };
    },
    update: (context, event) => timeLimitUntil(end, generator.update(context, event), extend),
  };
}

/**
 * Ends a generator and reports how many arrivals were waiting. Otherwise the results would hide scheduled load that was
 * never sent.
 */
function abandon(generator: Generator, contextWithNoFree: GeneratorContext): GeneratorResult {
  const result = generator.op(contextWithNoFree);
  switch (result.kind) {
    case 'done':
      return done;
    case 'pending':
      return result.waiting === 0
        ? done
        : { kind: 'note', note: { type: 'missed', count: result.waiting }, next: nothing };
    case 'note': {
      const { next } = result;
      const rest: Generator = { op: () => abandon(next, contextWithNoFree), update: () => rest };
      return { ...result, next: rest };
    }
    case 'invoke':
      throw new Error(
        `a generator gave ${result.invocation.f} to process ${result.invocation.process} when no process was free`,
      );
  }
}

/**
 * Ends the generator once `isOver` says so. It is asked whenever an operation could begin. Arrivals that still wait are
 * not counted as missed.
 */
export function until(isOver: (time: number) => boolean, generator: Generator): Generator {
  return {
    op: (context) => {
      if (isOver(context.time)) return done;
      const result = wrapNext(generator.op(context), (next) => until(isOver, next));
      return result.kind === 'pending' ? { ...result, waiting: 0 } : result;
    },
    update: (context, event) => until(isOver, generator.update(context, event)),
  };
}

/**
 * Drops all operations except those that `keep` accepts. `op` never returns if `keep` accepts no operation of an
 * endless generator.
 */
export function filter(keep: (invocation: Invocation) => boolean, generator: Generator): Generator {
  return {
    op: (context) => {
      let result = generator.op(context);
      while (result.kind === 'invoke' && !keep(result.invocation)) result = result.next.op(context);
      return wrapNext(result, (next) => filter(keep, next));
    },
    update: (context, event) => filter(keep, generator.update(context, event)),
  };
}
