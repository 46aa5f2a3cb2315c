/** The calls on a stack, as numbers in typed arrays, in the order of their invocations. */
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls } from '../repeated/collection-calls.ts';
import { ANY_VALUE } from './sets.ts';

export const PUSH = 0;
export const POP = 1;
/** A pop that found the stack empty. */
export const EMPTY = 2;

export class StackCalls {
  readonly kinds: Uint8Array;
  readonly values: Int32Array;
  readonly invoked: Int32Array;
  /** `NEVER` if the call may also have had no effect. */
  readonly completed: Int32Array;

  constructor({ insertions, removals, empties, unknownRemovals }: CollectionCalls) {
    const calls = [
      ...insertions.map((call) => ({ ...call, kind: PUSH })),
      ...removals.map((call) => ({ ...call, kind: POP })),
      ...empties.map((call) => ({ ...call, kind: EMPTY, value: ANY_VALUE })),
      ...unknownRemovals.map((invoked) => ({ kind: POP, value: ANY_VALUE, invoked, completed: NEVER })),
    ].sort((a, b) => a.invoked - b.invoked);
    this.kinds = Uint8Array.from(calls, ({ kind }) => kind);
    this.values = Int32Array.from(calls, ({ value }) => value);
    this.invoked = Int32Array.from(calls, ({ invoked }) => invoked);
    this.completed = Int32Array.from(calls, ({ completed }) => completed);
  }

  get count(): number {
    return this.kinds.length;
  }
}
