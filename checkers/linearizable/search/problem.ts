/**
 * The input of the search: one partition of a history, as numbers.
 * Operations, actions and states are integers from 0, so that the hot path of the search uses typed arrays only.
 * An action is what an operation does (function, input and output). Operations that do the same share an action.
 */

/** The position of a completion that never comes, as for an `info` operation. */
export const NEVER = 0x7fffffff;

export const READ = 0;
export const OVERWRITE = 1;
export const UPDATE = 2;

/** The states of a model and the steps between them. A state gets its number when the search first reaches it. */
export interface StateSpace {
  /** `READ`, `OVERWRITE` or `UPDATE` (see `Nature` in the models). */
  nature(action: number): number;
  /** The state after `action` in `state`, or -1 when `state` rejects the action. */
  next(state: number, action: number): number;
  /** How many states have a number so far. */
  stateCount(): number;
  /** Roughly how many bytes the states and steps take. */
  bytes(): number;
  describe(state: number): string;
}

/**
 * A problem may grow between two runs of the search (see `../online/growing-problem.ts`). Existing entries never
 * change.
 */
export interface Problem {
  /** Operation → action. */
  readonly actions: Int32Array;
  /** Invocations (`operation << 1`) and completions (`operation << 1 | 1`), in real-time order. */
  readonly events: Int32Array;
  /**
   * Operation → when it completes, or `NEVER`. Only the order of these numbers matters, for example positions in
   * `events`.
   */
  readonly completedAt: Int32Array;
  /**
   * 1: the operation must take effect before its completion. 0: it may take effect or not. That holds for `info`
   * operations, and for operations that the search for evidence has relaxed.
   */
  readonly obliged: Uint8Array;
  readonly space: StateSpace;
  readonly initialStates: readonly number[];
}
