/** Lets a generator go on after a time limit has ended it, with all that it knew: no value is written twice. */
import type { Operation } from '../../../core/history/index.ts';
import { type Generator, type GeneratorContext, wrapNext } from './types.ts';

export interface Resumable {
  readonly generator: Generator;
  /** What follows the last operation that was invoked. `history` has the completions that came after the end. */
  resume(history: readonly Operation[]): Generator;
}

/**
 * A combinator may call `op` and drop the result, but `update` is only called on the generator that the interpreter
 * keeps. So the latest update is the state to go on from.
 */
export function resumable(first: Generator): Resumable {
  let latest: { readonly generator: Generator; readonly context: GeneratorContext; readonly index: number } | undefined;
  const followed = (generator: Generator): Generator => ({
    op: (context) => wrapNext(generator.op(context), followed),
    update(context, event) {
      latest = { generator: generator.update(context, event), context, index: event.index };
      return followed(latest.generator);
    },
  });
  return {
    generator: followed(first),
    resume(history) {
      if (latest === undefined) return first;
      const { generator, context, index } = latest;
      const missed = history.slice(index + 1).filter(({ process }) => typeof process === 'number');
      return missed.reduce((next, event) => next.update({ ...context, time: event.time }, event), generator);
    },
  };
}
