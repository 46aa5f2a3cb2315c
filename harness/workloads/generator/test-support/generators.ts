/** Small generators with which tests say exactly which operations come. */
import { assign } from '../leaves.ts';
import { done, type Generator, nothing, nsPerMs, type OperationTemplate, pending, wrapNext } from '../types.ts';

/** One operation. */
export function once(template: OperationTemplate): Generator {
  const self: Generator = {
    op: (context) => {
      const invocation = assign(template, context);
      return invocation === undefined ? pending(self) : { kind: 'invoke', invocation, next: nothing };
    },
    update: () => self,
  };
  return self;
}

/** Repeats the next operation of the generator, `times` times in total. */
export function repeat(generator: Generator, times = Number.POSITIVE_INFINITY): Generator {
  if (times <= 0) return nothing;
  return {
    op: (context) => {
      const result = generator.op(context);
      return result.kind === 'invoke'
        ? { ...result, next: repeat(generator, times - 1) }
        : wrapNext(result, (next) => repeat(next, times));
    },
    update: (context, event) => repeat(generator.update(context, event), times),
  };
}

/** At most `count` operations. Notes don't count. */
export function limit(count: number, generator: Generator): Generator {
  if (count <= 0) return nothing;
  return {
    op: (context) => {
      const result = generator.op(context);
      return wrapNext(result, (next) => limit(result.kind === 'invoke' ? count - 1 : count, next));
    },
    update: (context, event) => limit(count, generator.update(context, event)),
  };
}

/** No operations for this long, counted from the first call of `op`. A sleep needs no process. */
export function sleep(durationMs: number): Generator {
  const start: Generator = {
    op: (context) => sleepUntil(context.time + durationMs * nsPerMs).op(context),
    update: () => start,
  };
  return start;
}

function sleepUntil(until: number): Generator {
  const self: Generator = {
    op: (context) => (context.time >= until ? done : { kind: 'pending', until, waiting: 0, next: self }),
    update: () => self,
  };
  return self;
}
