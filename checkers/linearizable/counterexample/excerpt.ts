/**
 * Relaxation to a part of a history, as a *question*: does an order explain the *required* operations, if every other
 * operation may take effect at any point of its interval or not at all? Such freedom can only make more histories
 * explainable. So if the part has no linearization, the whole history has none.
 */
import { minOf } from '../../../core/util/extremes.ts';
import { type Call, Interner, MISMATCH, type Model, UNKNOWN_OUTPUT } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { problemOfCalls } from '../prepare/formulate.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../prepare/partitions.ts';
import { NEVER, type Problem } from '../search/problem.ts';
import { search } from '../search/search.ts';
import { linearization } from '../search/trace.ts';

/** A partition up to and including the completion that can't be explained. Its calls have *local* numbers, from 0. */
export interface Cut<S> {
  readonly partition: Partition;
  readonly model: Model<S>;
  readonly initial: unknown;
  /** Position of that completion in the partition's events. */
  readonly event: number;
  /** Local call → position of its invocation in the partition's events. */
  readonly invokedAt: Int32Array;
  /** Absent unless every call can be described as a register action. */
  readonly written: WrittenValues | undefined;
  /** The call with this local number, as the model sees it. */
  callOf(local: number): Call;
}

/** The values that calls leave in a register. Computed once for a cut, because every question needs most of them. */
interface WrittenValues {
  /** Local call → the number of the value it writes, or -1 if it writes none. */
  readonly byCall: Int32Array;
  /**
   * Value → position of the first completion of a plain write of it. (A cas does not count: it depends on the value
   * before.)
   */
  readonly writtenBy: ReadonlyMap<number, number>;
  readonly values: Interner;
}

export function cutAt<S>(
  history: Pick<PartitionedHistory, 'callOf'>,
  partition: Partition,
  { model, initial, event }: Pick<Cut<S>, 'model' | 'initial' | 'event'>,
): Cut<S> {
  const callOf = (local: number): Call => history.callOf(partition.calls[local] as number);
  return cutWith(callOf, partition, { model, initial, event });
}

/**
 * A cut that ignores what operations return after it. A counterexample must not need results that the clients got only
 * later.
 */
export function cutAsSeenAt<S>(
  history: Pick<PartitionedHistory, 'callOf'>,
  partition: Partition,
  { model, initial, event }: Pick<Cut<S>, 'model' | 'initial' | 'event'>,
): Cut<S> {
  const callOf = (local: number): Call => {
    const call = history.callOf(partition.calls[local] as number);
    return (partition.completedAt[local] as number) <= event || call.output === MISMATCH
      ? call
      : { ...call, output: UNKNOWN_OUTPUT };
  };
  return cutWith(callOf, partition, { model, initial, event });
}

export function cutWith<S>(
  callOf: Cut<S>['callOf'],
  partition: Partition,
  { model, initial, event }: Pick<Cut<S>, 'model' | 'initial' | 'event'>,
): Cut<S> {
  const invokedAt = invocationPositions(partition);
  return { callOf, partition, model, initial, event, invokedAt, written: writtenValues(callOf, partition, model) };
}

function writtenValues<S>(
  callOf: Cut<S>['callOf'],
  partition: Partition,
  { asRegister, nature }: Model<S>,
): WrittenValues | undefined {
  if (asRegister === undefined) return undefined;
  const values = new Interner();
  const byCall = new Int32Array(partition.count).fill(-1);
  const writtenBy = new Map<number, number>();
  for (let local = 0; local < partition.count; local++) {
    const call = callOf(local);
    const action = asRegister(call);
    // A read without a result is no register action, but it writes nothing.
    if (action === undefined && nature?.(call) !== 'read') return undefined;
    if (action?.kind !== 'write' && action?.kind !== 'cas') continue;
    const value = values.intern(action.value);
    byCall[local] = value;
    if (action.kind === 'write')
      writtenBy.set(value, Math.min(writtenBy.get(value) ?? NEVER, partition.completedAt[local] as number));
  }
  return { byCall, writtenBy, values };
}

export interface Excerpt {
  readonly problem: Problem;
  /** Operation of the problem → local call. */
  readonly locals: readonly number[];
  /** Initial state → the last earlier call that can lead to it. No entry for the initial state of the history. */
  readonly producers: ReadonlyMap<number, number>;
  /** The excerpt begins at the start of the history. */
  readonly complete: boolean;
  /**
   * Every linearization of the excerpt extends to one from the start of the history. If false, a linearization may use
   * an operation twice: once to reach the initial state, and again within the excerpt.
   */
  readonly exact: boolean;
}

interface StatesBefore<S> {
  /** State → the last call that leads to it. */
  readonly states: ReadonlyMap<S, number | undefined>;
  /** One completed call is enough to reach each state. Then the excerpt can still use all its own calls. */
  readonly exact: boolean;
}

/** An excerpt with more possible initial states than this begins at the start of the history instead. */
const MAX_STATES = 64;

/** `overlapping`: at least every call that overlaps the span of the required ones, in ascending order. */
export function excerpt<S>(cut: Cut<S>, required: ReadonlySet<number>, overlapping: readonly number[]): Excerpt {
  const { invokedAt, callOf } = cut;
  const first = minOf([...required].map((local) => invokedAt[local] as number));
  const start = cut.written === undefined ? quietPosition(cut, first, overlapping) : first;
  const nearby =
    start === first
      ? overlapping
      : Array.from(invokedAt.keys()).filter((local) => (invokedAt[local] as number) < cut.event);
  const within = nearby.filter((local) => completionOf(cut, local) >= start);
  const before = statesBefore(cut, start, within.map(callOf));
  const constraining = within.filter((local) => constrains(cut, required, local));
  // There are too many possible initial states.
  if (before === undefined) return fullExcerpt(cut, required);
  // No call of the excerpt was invoked before its start. So the calls that led to the register's value are all outside,
  // and are used once.
  const isSeparate = cut.written !== undefined && constraining.every((local) => (invokedAt[local] as number) >= start);
  return assemble(cut, constraining, required, { ...before, exact: before.exact || isSeparate }, start === 0);
}

/**
 * The excerpt from the start of the history, without the call `omitted`. It is always exact, but slow for a long
 * history.
 */
export function fullExcerpt<S>(cut: Cut<S>, required: ReadonlySet<number>, omitted?: number): Excerpt {
  const { invokedAt, model } = cut;
  const all = Array.from(invokedAt.keys()).filter(
    (local) => (invokedAt[local] as number) < cut.event && local !== omitted && constrains(cut, required, local),
  );
  return assemble(cut, all, required, { states: new Map([[model.init(cut.initial), undefined]]), exact: true }, true);
}

/** False for a read that is not required: it changes nothing, and no linearization needs it. */
function constrains<S>({ model, callOf }: Cut<S>, required: ReadonlySet<number>, local: number): boolean {
  return required.has(local) || model.nature?.(callOf(local)) !== 'read';
}

/** How many events before `first` `quietPosition` looks for a position where no `info` operation is open either. */
const MAX_LOOK_BACK = 10_000;

/**
 * The latest position up to `first` at which no operation is open. An excerpt of a general object must begin at such a
 * position. An operation that is open there may have taken effect before another one that had already completed, and
 * most objects, unlike a register, depend on that order. If an `info` operation stays open for too long, the excerpt
 * may use it twice, before and after its start. That can only make more histories explainable.
 */
function quietPosition<S>(cut: Cut<S>, first: number, overlapping: readonly number[]): number {
  const { events, completedAt } = cut.partition;
  const open = overlapping.filter(
    (local) => (cut.invokedAt[local] as number) < first && completionOf(cut, local) >= first,
  );
  const lookBack = (counts: (local: number) => boolean, end: number): number | undefined => {
    let left = open.filter(counts).length;
    for (let position = first; position > end; position--) {
      if (left === 0) return position;
      const event = events[position - 1] as number;
      if (counts(event >> 1)) left += (event & 1) === 1 ? 1 : -1;
    }
    return end === 0 ? 0 : undefined;
  };
  return (
    lookBack(() => true, Math.max(0, first - MAX_LOOK_BACK)) ??
    lookBack((local) => completedAt[local] !== NEVER, 0) ??
    0
  );
}

function completionOf<S>({ partition, event }: Cut<S>, local: number): number {
  const at = partition.completedAt[local] as number;
  return at <= event ? at : NEVER;
}

function assemble<S>(
  cut: Cut<S>,
  locals: readonly number[],
  required: ReadonlySet<number>,
  { states, exact }: StatesBefore<S>,
  complete: boolean,
): Excerpt {
  const { callOf, model } = cut;
  const points = locals.flatMap((local, operation) => {
    const completed = completionOf(cut, local);
    const call = { position: cut.invokedAt[local] as number, event: operation << 1 };
    return completed === NEVER ? [call] : [call, { position: completed, event: (operation << 1) | 1 }];
  });
  points.sort((a, b) => a.position - b.position);
  const completedAt = new Int32Array(locals.length).fill(NEVER);
  for (const [at, { event }] of points.entries()) if ((event & 1) === 1) completedAt[event >> 1] = at;
  const { problem, intern } = problemOfCalls(
    locals.map(callOf),
    Int32Array.from(points, ({ event }) => event),
    completedAt,
    Uint8Array.from(locals, (local) => (required.has(local) ? 1 : 0)),
    model,
  );
  const producers = new Map<number, number>();
  const initialStates: number[] = [];
  for (const [state, producer] of states) {
    const number = intern(state);
    if (!initialStates.includes(number)) initialStates.push(number);
    if (producer !== undefined) producers.set(number, producer);
  }
  return { problem: { ...problem, initialStates }, locals, producers, complete, exact };
}

/**
 * Every state that the object can have at position `start`, if each earlier call may take effect or not, with the last
 * call that leads to it. `undefined`: there are too many states.
 */
function statesBefore<S>(cut: Cut<S>, start: number, calls: readonly Call[]): StatesBefore<S> | undefined {
  return cut.written === undefined ? reachableStates(cut, start) : registerValues(cut, start, calls, cut.written);
}

function reachableStates<S>(cut: Cut<S>, start: number): StatesBefore<S> | undefined {
  const { model, partition, callOf } = cut;
  const first = model.init(cut.initial);
  const states = new Map<string, { readonly state: S; readonly producer: number | undefined }>([
    [model.canonical(first), { state: first, producer: undefined }],
  ]);
  // This includes calls that are still open at `start`: they may have taken effect earlier.
  const earlier: { readonly local: number; readonly call: Call }[] = [];
  for (let local = 0; local < partition.count; local++) {
    if ((cut.invokedAt[local] as number) < start) earlier.push({ local, call: callOf(local) });
  }
  // Later calls first, so that each state is found with the last call that leads to it.
  earlier.reverse();
  let exact = true;
  for (const { state } of states.values()) {
    for (const { local, call } of earlier) {
      const next = model.step(state, call);
      if (typeof next === 'symbol') continue;
      const name = model.canonical(next as S);
      if (states.has(name)) continue;
      if (states.size === MAX_STATES) return undefined;
      states.set(name, { state: next as S, producer: local });
      exact &&= state === first && completionOf(cut, local) < start;
    }
  }
  return { states: new Map([...states.values()].map(({ state, producer }) => [state, producer])), exact };
}

/**
 * A register can have held any value written before. Of the values that no call of the excerpt observes, one represents
 * all.
 */
function registerValues<S>(
  cut: Cut<S>,
  start: number,
  calls: readonly Call[],
  { byCall, writtenBy, values }: WrittenValues,
): StatesBefore<S> {
  const { model, partition } = cut;
  const observed = new Set<number>();
  for (const call of calls) {
    const action = model.asRegister?.(call);
    if (action !== undefined && action.kind !== 'write')
      observed.add(values.intern(action.kind === 'cas' ? action.expected : action.value));
  }
  const first = model.init(cut.initial);
  const states = new Map<S, number | undefined>([[first, undefined]]);
  const held = new Set([values.intern(first)]);
  let missing = observed.size - (observed.has(values.intern(first)) ? 1 : 0);
  let hasUnobserved = false;
  let exact = true;
  for (let local = partition.count - 1; local >= 0 && (missing > 0 || !hasUnobserved); local--) {
    const value = byCall[local] as number;
    if (value === -1 || held.has(value) || completionOf(cut, local) >= start) continue;
    const isObserved = observed.has(value);
    if (!isObserved && hasUnobserved) continue;
    if (isObserved) missing--;
    else hasUnobserved = true;
    held.add(value);
    exact &&= (writtenBy.get(value) ?? NEVER) < start;
    // The state of a register is its value.
    states.set(values.at(value) as S, local);
  }
  return { states, exact };
}

export type ExcerptOutcome = 'linearizable' | 'contradiction' | 'undecided';

export function ask(question: Excerpt, budget: Budget): ExcerptOutcome {
  const { outcome } = search(question.problem, { budget });
  return outcome === 'linearizable' ? 'linearizable' : outcome === 'not-linearizable' ? 'contradiction' : 'undecided';
}

/**
 * The calls that the shortest linearization uses besides the required ones, and the call that leads to its initial
 * state.
 */
export function supportOf(question: Excerpt, required: ReadonlySet<number>, budget: Budget): readonly number[] {
  let best: readonly number[] | undefined;
  for (const state of question.problem.initialStates) {
    const found = search({ ...question.problem, initialStates: [state] }, { budget, traced: true });
    if (found.outcome !== 'linearizable') continue;
    for (const { trace } of found.partials) {
      const used = linearization(trace).map((operation) => question.locals[operation] as number);
      const producer = question.producers.get(state);
      const support = [...(producer === undefined ? [] : [producer]), ...used].filter((local) => !required.has(local));
      if (best === undefined || support.length < best.length) best = support;
    }
  }
  return best ?? [];
}
