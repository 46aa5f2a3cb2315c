/**
 * A model is a pure, sequential specification of an object. Checkers judge concurrent histories against it.
 *
 *     step(state, { f: 'write', input: 3, output: null }) → the next state, or REJECTED: this result cannot come from this state
 */

import { shortText, shortValue } from '../../core/history/index.ts';

/** Returned by `step`: the operation can't have this output in this state. */
export const REJECTED: unique symbol = Symbol('rejected');

/** Output of an operation with an unknown outcome (`info`): any output is possible. */
export const UNKNOWN_OUTPUT: unique symbol = Symbol('unknown output');

/** One operation as a model sees it: what its invocation asked for and what its completion returned. */
export interface Call {
  readonly f: string;
  /** The object that the operation acts on. Absent when the history names none. */
  readonly key?: string | undefined;
  readonly input: unknown;
  /** The returned value, or `UNKNOWN_OUTPUT`. */
  readonly output: unknown;
}

/**
 * How an operation can change the state. The search relies on this promise of the model:
 * - `read`: the operation never changes the state.
 * - `overwrite`: every state accepts the operation, and the next state does not depend on the state before.
 * - `update`: anything else.
 */
export type Nature = 'read' | 'overwrite' | 'update';

/** An operation described as an action on one register. */
export type RegisterAction =
  | { readonly kind: 'read'; readonly value: unknown }
  /** The register held a value other than this one: a compare-and-set that failed. */
  | { readonly kind: 'differs'; readonly value: unknown }
  | { readonly kind: 'write'; readonly value: unknown }
  | { readonly kind: 'cas'; readonly expected: unknown; readonly value: unknown };

/** An operation described as an action on a collection of values. The monitors for queues, stacks and bags use it. */
export type CollectionAction =
  | { readonly kind: 'insert'; readonly value: unknown }
  | { readonly kind: 'remove'; readonly value: unknown }
  /** A removal that found the collection empty. */
  | { readonly kind: 'empty' }
  /** A removal with an unknown outcome: it may have removed any one value, or none. */
  | { readonly kind: 'remove-unknown' };

/** An operation described as an action on a set or a log that only grows. The monitors for these use it. */
export type GrowingAction =
  /** `at`: the position that the log reported for the value. */
  | { readonly kind: 'insert'; readonly value: unknown; readonly at?: number }
  | { readonly kind: 'contains'; readonly value: unknown; readonly isThere: boolean }
  /** The object held exactly these values, for a log from position `from` on. */
  | { readonly kind: 'read'; readonly values: readonly unknown[]; readonly from: number };

/** An operation described as an action on a counter. */
export type CountingAction =
  { readonly kind: 'add'; readonly amount: number } | { readonly kind: 'read'; readonly total: number };

/**
 * An operation described by the registers (*cells*) that it accesses, each with the value. It reads first and then
 * writes, all at one moment.
 */
export interface CellActions {
  readonly reads: readonly (readonly [cell: string, value: unknown])[];
  readonly writes: readonly (readonly [cell: string, value: unknown])[];
}

/** Which value a removal takes: the oldest, the newest, or any. */
export type CollectionOrder = 'fifo' | 'lifo' | 'any';

/** A model for a known set of operations. It merges all states that these operations can't tell apart. */
export interface Specialization<S> {
  readonly model: Model<S>;
  /** The merged state that represents `state`. */
  stateFor(state: S): S;
}

/** A sequential specification of an object whose state is `S`. */
export interface Model<S> {
  readonly name: string;
  /** One sentence, shown to users. */
  readonly description: string;
  /** Functions that the model knows. An operation with another function is an input error, not a violation. */
  readonly functions: readonly string[];
  /** The initial state. `null` and `undefined` give the model's default. */
  init(initial: unknown): S;
  /**
   * Which values `init` accepts: in words, and as a test. `init` ignores any other value. Absent: `init` accepts every
   * value.
   */
  readonly initially?: { readonly form: string; fits(initial: unknown): boolean };
  step(state: S, call: Call): S | typeof REJECTED;
  /** Two states have the same canonical string exactly when they are equal. */
  canonical(state: S): string;
  describeState(state: S): string;
  describeCall(call: Call): string;
  /**
   * Turns a recorded operation into the one that the other functions of the model receive. Only for models whose
   * results have parts that the completion may leave out. `nilReads: 'any'`: a part that was read as `null` says
   * nothing.
   */
  interpret?(call: Call, nilReads: 'any' | 'value'): Call;
  /**
   * Why this operation is malformed, for example a cas without a pair. A wrong result does not make an operation
   * malformed.
   */
  problem?(call: Call): string | undefined;
  /** Absent: every operation is an `update`. */
  nature?(call: Call): Nature;
  /**
   * True if every state accepts this operation with this result. Such an operation can't be wrong, so a history of
   * nothing else proves nothing. Absent: true for every `overwrite`.
   */
  alwaysFits?(call: Call): boolean;
  /**
   * The partition of an operation. Operations with different partitions are independent. Absent: each key is a
   * partition.
   */
  partition?(call: Call): string | undefined;
  /** A finer partition, for histories that contain none of the functions in `without`. */
  readonly finer?: { readonly without: readonly string[]; partition(call: Call): string };
  /**
   * Only for objects of independent elements. `of` names the elements that an operation is about. `only` reduces an
   * operation to what it says about one of them, and returns `undefined` if that is nothing.
   */
  readonly elements?: { of(call: Call): readonly unknown[]; only(call: Call, element: unknown): Call | undefined };
  /**
   * A model with fewer states that accepts and rejects every sequence of these operations exactly as this model does.
   */
  specialize?(calls: readonly Call[]): Specialization<S>;
  /** Only for models of a single register. `undefined`: this operation can't be described as a register action. */
  asRegister?(call: Call): RegisterAction | undefined;
  /** Only for models of a collection. `order` selects the monitor that decides histories of distinct values. */
  readonly collection?: { readonly order: CollectionOrder; as(call: Call): CollectionAction | undefined };
  /**
   * Only for models of several registers. `as` returns `undefined` if the operation contradicts itself. `initial`: the
   * first value of a cell.
   */
  readonly cells?: { as(call: Call): CellActions | undefined; initial(state: S, cell: string): unknown };
  /** Only for models whose state is a number. `as` returns `undefined` for an operation that says nothing. */
  readonly counting?: { as(call: Call): CountingAction | undefined };
  /** Only for models of a set or a log. `as` returns `undefined` for an operation that removes something. */
  readonly growing?: { readonly order: 'set' | 'log'; as(call: Call): GrowingAction | undefined };
}

/**
 * A specification in which one operation can lead to several next states. No next state means that the operation is
 * rejected.
 */
export interface NondeterministicModel<S> {
  readonly name: string;
  readonly description: string;
  readonly functions: readonly string[];
  initSet(initial: unknown): readonly S[];
  stepSet(state: S, call: Call): readonly S[];
  canonical(state: S): string;
  describeState(state: S): string;
  describeCall(call: Call): string;
  problem?(call: Call): string | undefined;
  partition?(call: Call): string | undefined;
}

/**
 * Turns a nondeterministic model into a deterministic one whose states are sets of states (the subset construction).
 * A history is linearizable under one model exactly when it is linearizable under the other.
 */
export function determinize<S>(model: NondeterministicModel<S>): Model<readonly S[]> {
  const distinct = (states: Iterable<S>): readonly S[] => {
    const byName = new Map<string, S>();
    for (const state of states) byName.set(model.canonical(state), state);
    return [...byName.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, state]) => state);
  };
  return {
    name: model.name,
    description: model.description,
    functions: model.functions,
    init: (initial) => distinct(model.initSet(initial)),
    step(states, call) {
      const next = distinct(states.flatMap((state) => model.stepSet(state, call)));
      return next.length === 0 ? REJECTED : next;
    },
    canonical: (states) => JSON.stringify(states.map((state) => model.canonical(state))),
    describeState: (states) => states.map((state) => model.describeState(state)).join(' or '),
    describeCall: (call) => model.describeCall(call),
    ...(model.problem === undefined ? {} : { problem: (call: Call) => model.problem?.(call) }),
    ...(model.partition === undefined ? {} : { partition: (call: Call) => model.partition?.(call) }),
  };
}

/** Forms of the initial state that several models share. */
export const initialForms = {
  number: { form: 'a number', fits: (initial: unknown) => typeof initial === 'number' },
  list: { form: 'a list of values', fits: (initial: unknown) => Array.isArray(initial) },
} as const;

/**
 * `f(input) → output`, the default description of an operation. An output that only confirms the operation is left out.
 */
export function describe(call: Call): string {
  const returnsValue = call.f === 'read' || call.f === 'get' || call.f === 'dequeue' || call.f === 'pop';
  const isNothing = (value: unknown): boolean => value === null || value === undefined;
  const input = isNothing(call.input) || call.f === 'get' ? '' : shortValue(call.input);
  const showsOutput = returnsValue || !(isNothing(call.output) || call.output === call.input);
  const output = call.output === UNKNOWN_OUTPUT ? ' → ?' : showsOutput ? ` → ${shortValue(call.output)}` : '';
  return `${call.key === undefined ? '' : `${shortText(call.key)}: `}${call.f}(${input})${output}`;
}
