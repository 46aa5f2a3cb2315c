/**
 * Lists the initial states to try for an object whose state before the first operation is unknown. The list is
 * complete: if any initial state explains the history of the object, one of the list does too.
 */
import { minOf } from '../../../core/util/extremes.ts';
import { amountOf, type Call, canonical, type Model, type ModelName, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../prepare/partitions.ts';
import { NEVER } from '../search/problem.ts';

/** An operation on the object, with the positions of its invocation and its completion in real time. */
interface TimedCall {
  readonly call: Call;
  readonly invokedAt: number;
  /** `NEVER` if the outcome is unknown. */
  readonly completedAt: number;
}

type Candidates = (calls: readonly TimedCall[], model: Model<unknown>) => readonly unknown[] | undefined;

const byModel: Partial<Record<ModelName, Candidates>> = {
  register: registerValues,
  'cas-register': registerValues,
  'key-value': strings,
  mutex: () => [false, true],
  // A holder that never releases the lock would explain nothing that a free lock does not explain.
  'owner-mutex': (calls) => [
    null,
    ...distinct(calls.flatMap(({ call }) => (call.f === 'release' ? [call.input] : []))),
  ],
  counter: counts,
};

/** The models for which the state before the first operation can be unknown. */
export const modelsFromAnyState = Object.keys(byModel) as readonly ModelName[];

/** Returns `undefined` if the list can't be determined, or would be too long. */
export function initialCandidates<S>(
  history: PartitionedHistory,
  partition: Partition,
  model: Model<S>,
): readonly unknown[] | undefined {
  const invokedAt = invocationPositions(partition);
  const calls = Array.from(partition.calls, (call, local) => ({
    call: history.callOf(call),
    invokedAt: invokedAt[local] as number,
    completedAt: partition.completedAt[local] as number,
  }));
  return byModel[model.name as ModelName]?.(calls, model as Model<unknown>);
}

/**
 * The value that a register held at first matters only to operations that observe it before the first change. As soon
 * as any read, write or cas has completed, either the register was changed, or that operation has observed the initial
 * value itself. So only the values observed by operations that began before that completion count.
 */
function registerValues(calls: readonly TimedCall[], model: Model<unknown>): readonly unknown[] {
  const actions = calls.map((timed) => ({ ...timed, action: model.asRegister?.(timed.call) }));
  const settledAt = minOf([NEVER, ...endsOf(actions.filter(({ action }) => action?.kind !== 'differs'))]);
  const observed = actions
    .filter(({ invokedAt }) => invokedAt < settledAt)
    .sort((a, b) => a.completedAt - b.completedAt)
    .flatMap(({ action }) =>
      action?.kind === 'read' ? [action.value] : action?.kind === 'cas' ? [action.expected] : [],
    );
  const candidates = distinct(observed);
  if (candidates.length > 0 && !actions.some(({ action }) => action?.kind === 'differs')) return candidates;
  // A failed cas accepts every value except one. So a value that no operation names may be the only one that fits.
  return [...candidates, unusedValue(actions.flatMap(({ action }) => Object.values(action ?? {})))];
}

/**
 * As for a register, but a string that was read may have begun as a shorter one, to which other operations appended.
 */
function strings(calls: readonly TimedCall[]): readonly unknown[] {
  const settledAt = minOf([NEVER, ...endsOf(calls.filter(({ call }) => call.f !== 'append'))]);
  const appended = distinct(
    calls.flatMap(({ call }) => (call.f === 'append' && call.input !== '' ? [call.input] : [])),
  ) as string[];
  const found = new Set<string>();
  for (const { call, invokedAt } of calls) {
    if (call.f === 'get' && invokedAt < settledAt && call.output !== UNKNOWN_OUTPUT)
      found.add(String(call.output ?? ''));
  }
  // A set visits the strings that are added while it is iterated.
  for (const text of found) {
    for (const end of appended) if (text.endsWith(end)) found.add(text.slice(0, text.length - end.length));
  }
  return found.size === 0 ? [''] : [...found].reverse();
}

const mostCounts = 1_000;

/**
 * The first read that completes shows the initial count, up to the additions that may or may not have come before it.
 */
function counts(calls: readonly TimedCall[]): readonly unknown[] | undefined {
  const reads = calls.filter(({ call, completedAt }) => call.f === 'read' && completedAt !== NEVER);
  const first = reads.reduce<TimedCall | undefined>(
    (a, b) => (a !== undefined && a.completedAt < b.completedAt ? a : b),
    undefined,
  );
  if (typeof first?.call.output !== 'number') return [0];
  const additions = calls.filter(({ call, invokedAt }) => call.f !== 'read' && invokedAt < first.completedAt);
  let possible = new Set([first.call.output]);
  for (const { call, completedAt } of additions) {
    const amount = amountOf(call);
    const before = [...possible].map((count) => count - amount);
    possible = new Set(completedAt < first.invokedAt ? before : [...possible, ...before]);
    // Sums of fractions depend on the order of the additions, so the differences here would not be exact.
    if (possible.size > mostCounts || !before.every(Number.isSafeInteger)) return undefined;
  }
  return [...possible];
}

const endsOf = (calls: readonly TimedCall[]): readonly number[] => calls.map(({ completedAt }) => completedAt);

const distinct = (values: readonly unknown[]): readonly unknown[] => [
  ...new Map(values.map((value) => [canonical(value), value])).values(),
];

/** `null` if no operation names it, otherwise a text that none names. */
function unusedValue(values: readonly unknown[]): unknown {
  const used = new Set(values.map(canonical));
  if (!used.has('null')) return null;
  let unused = 'another value';
  while (used.has(canonical(unused))) unused += '!';
  return unused;
}
