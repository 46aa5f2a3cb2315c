/** Puts together the counterexample that shows a reader why a history has no linearization. */
import type { Operation } from '../../../core/history/index.ts';
import { type Call, canonical, type Model, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { type Budget, budgetOf, eitherBudget } from '../budget.ts';
import { clientOf, FAIL, OK } from '../prepare/calls.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';
import { modelCall } from '../prepare/semantics.ts';
import type { AbortedRead, LinearizabilityResult, NamedCall } from '../result.ts';
import { type Cut, cutAsSeenAt } from './excerpt.ts';
import { minimalContradiction } from './minimal.ts';
import { ordersBefore } from './orders-before.ts';

type Found = Pick<LinearizabilityResult, 'longestPartials' | 'minimalSubHistory' | 'minimal' | 'abortedReads'>;

/** A verdict with a shorter counterexample is better than a long wait. */
const CONTRADICTION_LIMITS = { timeMs: 2_000, memoryBytes: 256e6 };

/** Describes the call that completes at this position of the partition's events. */
export function nameCallCompletingAt<S>(
  history: PartitionedHistory,
  partition: Partition,
  model: Model<S>,
  event: number,
): NamedCall {
  return nameCall(history, model, partition.calls[(partition.events[event] as number) >> 1] as number);
}

/**
 * `event`: position in the partition's events of the first completion that can't be explained. `within`: limits of the
 * whole search for the counterexample.
 */
export function findCounterexample<S>(
  history: PartitionedHistory,
  partition: Partition,
  { model, initial, event }: Pick<Cut<S>, 'model' | 'initial' | 'event'>,
  within: Budget,
): Found {
  const cut = cutAsSeenAt(history, partition, { model, initial, event });
  const name = (local: number): NamedCall => nameCall(history, model, partition.calls[local] as number);
  const abortedReads = findAbortedReads(history, partition, model, initial);
  const minimal = minimalContradiction(cut, eitherBudget(budgetOf(CONTRADICTION_LIMITS), within));
  // A part of a finer partition has a state that no user knows, such as one element of a set.
  const recorded = (local: number): Call => history.callOf(partition.calls[local] as number);
  const longestPartials = history.isFiner ? [] : ordersBefore(cut, recorded, name, within);
  const found = {
    ...(abortedReads.length === 0 ? {} : { abortedReads }),
    ...(longestPartials.length === 0 ? {} : { longestPartials }),
  };
  if (minimal === undefined) return found;
  // A core can do without the impossible operation if that only had to return something else to explain it. A reader
  // still has to see its result.
  const impossible = (partition.events[event] as number) >> 1;
  const needed = new Set(minimal.core.includes(impossible) ? minimal.context : [...minimal.context, impossible]);
  return { ...found, ...withIndexes(minimal.core.map(name), [...needed].map(name), minimal.verified) };
}

/** A contradiction in both forms of the result. */
export function withIndexes(core: readonly NamedCall[], context: readonly NamedCall[], verified: boolean): Found {
  const chronological = (a: NamedCall, b: NamedCall): number => a.invocation - b.invocation;
  const indexes = [...core, ...context].flatMap(({ invocation, completion }) =>
    completion === undefined ? [invocation] : [invocation, completion],
  );
  return {
    minimal: { core: core.toSorted(chronological), context: context.toSorted(chronological), verified },
    minimalSubHistory: indexes.sort((a, b) => a - b),
  };
}

/** Finds completed reads of values that only failed calls can have put there. */
function findAbortedReads<S>(
  history: PartitionedHistory,
  partition: Partition,
  model: Model<S>,
  initial: unknown,
): readonly AbortedRead[] {
  const { operations, calls } = history;
  // A finer partition has another name than its object.
  const key = history.callOf(partition.calls[0] as number).key;
  /** Value → the first failed call that would have put it there. */
  const failed = new Map<string, number>();
  for (let call = 0; call < calls.count; call++) {
    const invocation = operations[calls.invocations[call] as number] as Operation;
    if (calls.outcomes[call] !== FAIL || (model.partition === undefined && invocation.key !== key)) continue;
    const put = valuePutBy(model, { f: invocation.f, input: invocation.value, output: UNKNOWN_OUTPUT });
    if (put !== undefined && !failed.has(put)) failed.set(put, call);
  }
  if (model.asRegister !== undefined) failed.delete(canonical(model.init(initial)));
  else if (Array.isArray(initial)) for (const value of initial) failed.delete(canonical(value));
  if (failed.size === 0) return [];
  /** Value → the first other call that may have put it there. */
  const possible = new Map<string, number>();
  const reads: { readonly call: number; readonly value: string }[] = [];
  /** The first call that may have left any value in a register, such as an append. */
  let unnamed: number | undefined;
  for (const call of partition.calls) {
    const put = valuePutBy(model, history.callOf(call));
    if (put === undefined) {
      if (model.asRegister !== undefined && model.nature?.(history.callOf(call)) !== 'read') unnamed ??= call;
      if (calls.outcomes[call] === OK)
        for (const value of valuesSeenBy(model, history.callOf(call))) reads.push({ call, value });
    } else if (failed.has(put)) possible.set(put, Math.min(call, possible.get(put) ?? call));
  }
  // A read can't have seen a write that began after it.
  const mayHaveSeen = (read: number, write: number | undefined): boolean =>
    write !== undefined && beganBefore(history, write, read);
  return reads.flatMap(({ call, value }) => {
    const write = failed.get(value);
    if (
      write === undefined ||
      !mayHaveSeen(call, write) ||
      mayHaveSeen(call, possible.get(value)) ||
      mayHaveSeen(call, unnamed)
    )
      return [];
    return [{ read: nameCall(history, model, call), write: nameFailed(history, model, write) }];
  });
}

function valuePutBy<S>({ asRegister, collection, growing }: Model<S>, call: Call): string | undefined {
  const action = asRegister?.(call);
  if (action?.kind === 'write' || action?.kind === 'cas') return canonical(action.value);
  const insertion = collection?.as(call) ?? growing?.as(call);
  return insertion?.kind === 'insert' ? canonical(insertion.value) : undefined;
}

function valuesSeenBy<S>({ asRegister, collection, growing }: Model<S>, call: Call): readonly string[] {
  const action = asRegister?.(call);
  if (action?.kind === 'read') return [canonical(action.value)];
  const removal = collection?.as(call);
  if (removal?.kind === 'remove') return [canonical(removal.value)];
  const reading = growing?.as(call);
  return reading?.kind === 'read' ? reading.values.map(canonical) : [];
}

/** Did `one` begin before `other` ended? */
function beganBefore({ operations, calls }: PartitionedHistory, one: number, other: number): boolean {
  const [from, to] = [calls.invocations[one] as number, calls.completions[other] as number];
  return from < to || (operations[from] as Operation).time === (operations[to] as Operation).time;
}

export function nameCall<S>(history: PartitionedHistory, model: Model<S>, call: number): NamedCall {
  const { operations, calls } = history;
  const invocation = operations[calls.invocations[call] as number] as Operation;
  const at = calls.completions[call] as number;
  return nameOperation(model, invocation, at === -1 ? undefined : operations[at]);
}

/** Names a failed call without a reason, because the one that its completion gives may be wrong: its value was seen. */
function nameFailed<S>(history: PartitionedHistory, model: Model<S>, call: number): NamedCall {
  const { f, key, input } = history.callOf(call);
  return { ...nameCall(history, model, call), description: model.describeCall({ f, key, input, output: null }) };
}

export function nameOperation<S>(model: Model<S>, invocation: Operation, completion: Operation | undefined): NamedCall {
  return {
    invocation: invocation.index,
    ...(completion === undefined ? {} : { completion: completion.index }),
    process: Number(clientOf(invocation)),
    description: model.describeCall(modelCall(invocation, completion)),
  };
}
