import { type Generator, nothing, wrapNext } from './types.ts';

/** Runs each generator until it ends, then the next, without waiting for open operations. */
export function concat(...generators: readonly Generator[]): Generator {
  const [first, ...rest] = generators;
  if (first === undefined) return nothing;
  if (rest.length === 0) return first;
  return {
    op: (context) => {
      const result = first.op(context);
      return result.kind === 'done' ? concat(...rest).op(context) : wrapNext(result, (next) => concat(next, ...rest));
    },
    // Only the running generator receives events.
    update: (context, event) => concat(first.update(context, event), ...rest),
  };
}
