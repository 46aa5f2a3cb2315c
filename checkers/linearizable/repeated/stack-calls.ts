/** The calls on a stack, as numbers in typed arrays. */
import type { Span } from './collection-calls.ts';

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

  constructor(calls: readonly (Span & { readonly kind: number; readonly value: number })[]) {
    this.kinds = Uint8Array.from(calls, ({ kind }) => kind);
    this.values = Int32Array.from(calls, ({ value }) => value);
    this.invoked = Int32Array.from(calls, ({ invoked }) => invoked);
    this.completed = Int32Array.from(calls, ({ completed }) => completed);
  }

  get count(): number {
    return this.kinds.length;
  }
}
