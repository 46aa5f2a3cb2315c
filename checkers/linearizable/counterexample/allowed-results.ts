/**
 * Finds by enumeration the results that an impossible operation could have had. "It returned 2" is easier to understand
 * beside "only 0 was possible". The list is exact or absent: the checker judges the history up to that operation again,
 * once with each possible value as its result.
 *
 *     allowedResults(history, options, checkLinearizable(history, options)) → [0]
 */
import { NEMESIS, type Operation } from '../../../core/history/index.ts';
import { type Call, canonical, MISMATCH, type Model, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { checkLinearizable } from '../check.ts';
import { prepare } from '../judge.ts';
import { clientOf, realTimeOrder } from '../prepare/calls.ts';
import { namesValuesLater } from '../prepare/open-values.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { modelCall } from '../prepare/semantics.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { endedCalls, operationsOn, withResultsOf } from '../ties/prefix.ts';

/** With more candidates than this, the list would be too long to help. */
const maxCandidates = 24;

/**
 * The results that the first impossible operation could have had, given the operations before it. `undefined` when they
 * can't be determined: the model is neither a register nor a collection, there are too many values, or the checks
 * together exceed the limits.
 */
export function allowedResults<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
  result: LinearizabilityResult,
): readonly unknown[] | undefined {
  const { firstImpossible } = result;
  if (firstImpossible?.completion === undefined) return undefined;
  const { invocation, completion } = firstImpossible;
  const cut = operations.find((one) => one.index === completion && clientOf(one) === firstImpossible.process);
  // The candidates come from the invocations, so they would miss values that only completions name.
  if (cut === undefined || namesValuesLater(operations, options.model)) return undefined;
  const { positions, exact } = realTimeOrder(operations);
  const prefix = exact
    ? prefixUpTo(operations, positions, cut, result.key)
    : tiedPrefixUpTo(operations, options, cut, result.key);
  const invoked = prefix.find(({ index, type }) => index === invocation && type === 'invoke');
  const replacement = invoked === undefined ? undefined : replacementFor(invoked, cut, options.model);
  const candidates = replacement === undefined ? undefined : candidatesOf(prefix, options);
  if (invoked === undefined || replacement === undefined || candidates === undefined) return undefined;

  const deadline = performance.now() + options.limits.timeMs;
  const allowed: unknown[] = [];
  let quickestMs = Number.POSITIVE_INFINITY;
  for (const [tried, value] of candidates.entries()) {
    const startedAt = performance.now();
    const timeMs = deadline - startedAt;
    // Only the whole list is of use. So this loop stops if the other checks won't fit even at the best speed so far.
    if (timeMs <= 0 || (tried >= 2 && quickestMs * (candidates.length - tried) > timeMs)) return undefined;
    const { f, input, output } = replacement(value);
    const modified = prefix.map((operation) => {
      if (operation === invoked) return { ...operation, f, value: input };
      return operation === cut ? { ...operation, f, type: 'ok' as const, value: output } : operation;
    });
    const { verdict } = checkLinearizable(modified, {
      ...options,
      evidence: 'none',
      limits: { ...options.limits, timeMs },
    });
    if (verdict === 'unknown') return undefined;
    if (verdict === 'valid') allowed.push(value);
    quickestMs = Math.min(quickestMs, performance.now() - startedAt);
  }
  return allowed.length === 0 ? undefined : allowed.sort(inOrder);
}

/** Sorts numbers by size and before all other values; sorts the others by their text. */
function inOrder(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'number' || typeof b === 'number') return typeof a === 'number' ? -1 : 1;
  return canonical(a) < canonical(b) ? -1 : 1;
}

/**
 * The history of the object up to the completion `cut`. Operations that complete later are still open in it. Operations
 * that fail later are left out, because they never took effect.
 */
function prefixUpTo(
  operations: readonly Operation[],
  positions: Int32Array,
  cut: Operation,
  key: string | undefined,
): readonly Operation[] {
  const open = new Map<Operation['process'], Operation>();
  const failedLater = new Set<Operation>();
  const prefix: Operation[] = [];
  const past = new Uint8Array(operations.length);
  for (let at = positions.findIndex((position) => operations[position] === cut) + 1; at < positions.length; at++)
    past[positions[at] as number] = 1;
  for (const [position, operation] of operations.entries()) {
    const { process, type } = operation;
    if (process === NEMESIS) continue;
    if (past[position] === 1) {
      const invocation = open.get(process);
      open.delete(process);
      if (type === 'fail' && invocation !== undefined) failedLater.add(invocation);
      continue;
    }
    const about = operation.key ?? open.get(process)?.key;
    if (key === undefined || about === undefined || about === key) prefix.push(operation);
    if (type === 'invoke') open.set(process, operation);
    else open.delete(process);
  }
  return prefix.filter((operation) => !failedLater.has(operation));
}

/**
 * The same if several clients did more than one operation at one time. The cut is the one with which the operation was
 * blamed.
 */
function tiedPrefixUpTo<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
  cut: Operation,
  key: string | undefined,
): readonly Operation[] {
  const whole = prepare(operations, options);
  if ('problem' in whole) return [];
  const own = prepare(operationsOn(whole, key), options) as PartitionedHistory;
  const ended = endedCalls(own, options.model);
  const known = ended.slice(
    0,
    ended.findIndex((call) => own.operations[own.calls.completions[call] as number] === cut) + 1,
  );
  return known.length === 0 ? [] : withResultsOf(own, known);
}

/** The impossible operation as it would have been if it had found this value. */
type Replacement = (value: unknown) => Pick<Call, 'f' | 'input' | 'output'>;

function replacementFor<S>(invoked: Operation, cut: Operation, model: Model<S>): Replacement | undefined {
  const { f, value: input } = invoked;
  const call = modelCall(invoked, cut);
  if (model.asRegister !== undefined) {
    const read = ['read', 'get'].find((name) => model.functions.includes(name));
    // A successful cas also changes the value, so a value that a read could have found may be impossible for it.
    if (f === 'cas' && call.output !== MISMATCH && Array.isArray(input))
      return (value) => ({ f, input: [value, input[1] as unknown], output: null });
    return read === undefined || (f !== read && f !== 'cas')
      ? undefined
      : (value) => ({ f: read, input: null, output: value });
  }
  const kind = model.collection?.as(call)?.kind;
  return kind === 'remove' || kind === 'empty' ? (value) => ({ f, input, output: value }) : undefined;
}

/**
 * Every value that the object can hold. `undefined` when an operation, such as an append, does not name the value it
 * leaves.
 */
function candidatesOf<S>(
  prefix: readonly Operation[],
  options: LinearizabilityOptions<S>,
): readonly unknown[] | undefined {
  const { model, initial, nilReads } = options;
  const values = new Map<string, unknown>();
  const add = (value: unknown): void => void values.set(canonical(value), value);
  if (model.asRegister === undefined) add(null);
  else add(model.init(initial));
  for (const { type, f, key, value: input } of prefix) {
    if (type !== 'invoke') continue;
    const call = { f, key, input, output: UNKNOWN_OUTPUT };
    if (model.asRegister === undefined) {
      const action = model.collection?.as(call);
      if (action?.kind === 'insert') add(action.value);
      continue;
    }
    const action = model.asRegister(call);
    if (action?.kind === 'write' || action?.kind === 'cas') add(action.value);
    else if (action === undefined && f !== 'read' && f !== 'get') return undefined;
    if (values.size > maxCandidates) return undefined;
  }
  // Here a read of null observes nothing, so null would always be allowed.
  if (nilReads === 'any' && values.has('null')) return undefined;
  return values.size > maxCandidates ? undefined : [...values.values()];
}
