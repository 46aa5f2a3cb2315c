/**
 * Collects what is needed to explain a linearizability violation: the operations that contradict each other, a few
 * others near them, and orders that explain everything before the impossible one. The result is plain data.
 */

import { NEMESIS, type Operation, shortText } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import { callLabel, onlyObserves, outcomeOf } from './label.ts';
import { type ListCall, wrongElement } from './wrong-element.ts';

/** What the checker found. Operations are named by the `index` of their invocation. */
export interface Contradiction {
  readonly impossible: number;
  readonly core: readonly number[];
  readonly context: readonly number[];
  /** True: without any one operation of the core, the others have a valid order. */
  readonly minimal: boolean;
  /** Orders that explain everything before the impossible operation, and the state each leads to. */
  readonly orders: readonly { readonly calls: readonly number[]; readonly state: string }[];
  /**
   * All values that the impossible operation could have returned in some valid order. Absent if the checker didn't
   * calculate them.
   */
  readonly allowed?: readonly unknown[];
  /** The checker did not confirm that the impossible operation is the first. */
  readonly mayNotBeFirst?: true;
}

/**
 * Why an operation is shown: it is impossible, contradicts that one, explains the core (`context`), or happened near it
 * (`around`).
 */
export type Role = 'impossible' | 'core' | 'context' | 'around';

export interface StoryCall {
  /** The `index` of its invocation. */
  readonly id: number;
  readonly completion?: number;
  readonly process: number;
  /** The process that the file names, if that is another one. See `Operation`. */
  readonly client?: number;
  readonly label: string;
  readonly f: string;
  readonly input: unknown;
  readonly output: unknown;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly role: Role;
  readonly fromNs: number;
  /** Absent if the outcome is unknown: the operation may take effect at any later time, or never. */
  readonly toNs?: number;
  readonly node?: string;
  /** Its lines in the history file, if known. */
  readonly lines?: readonly number[];
}

export interface StoryOrder {
  /** The last operations of the order, as they would have taken effect. */
  readonly calls: readonly number[];
  /** How many operations come before these. */
  readonly earlier: number;
  readonly state: string;
}

/**
 * Operations on the same object that are left out. They began after `afterNs` and before the next time that is shown.
 */
export interface Omission {
  readonly afterNs: number;
  readonly count: number;
}

export interface Story {
  /** The key of the object, if all operations shown have the same one. */
  readonly key?: string;
  readonly impossible: number;
  /** In the order of their invocations. */
  readonly calls: readonly StoryCall[];
  readonly orders: readonly StoryOrder[];
  readonly omissions: readonly Omission[];
  readonly minimal: boolean;
  /** How many operations contradict each other. If there are too many, only the last are shown. */
  readonly coreSize: number;
  /**
   * The checker didn't find out which operations contradict the impossible one. Those that are shown may have an order.
   */
  readonly lacksCore?: true;
  readonly allowed?: readonly unknown[];
  readonly mayNotBeFirst?: true;
  /** No operation had put the value there that the impossible one found. */
  readonly neverWritten: boolean;
  /**
   * What is wrong with the list that the impossible operation returned. It continues the sentence `It returned [1,7]`.
   */
  readonly wrongElement?: string;
  /** False: the history has no times, and `fromNs` and `toNs` are positions. */
  readonly timed: boolean;
}

export interface StoryOptions {
  /** The line in the history file of the operation at this position. */
  readonly lineOf?: (position: number) => number | undefined;
  readonly timed?: boolean;
  /** The state at the start of the history, if it was given: a value that nobody had to write. */
  readonly initial?: unknown;
}

/** How many operations to show at most. More would hide the important ones. Of each kind, the last are shown. */
const maxOfOrder = 7;
const maxOfCore = 24;
const maxOfContext = 8;
/** Operations that can take effect while the impossible one is open. */
const maxConcurrent = 4;
/** Operations before the impossible one, if the checker found neither a core nor an order. */
const maxBefore = 6;

interface Pair {
  readonly invokedAt: number;
  readonly completedAt?: number;
}

/** `undefined` if the history doesn't contain the impossible operation. */
export function tellStory(
  found: Contradiction,
  history: readonly Operation[],
  options: StoryOptions = {},
): Story | undefined {
  const pairs = pairUp(history);
  if (!pairs.has(found.impossible)) return undefined;
  const shown = chooseOperations(found, history, pairs);
  const keys = new Set([...shown.keys()].map((id) => invocationOf(id, pairs, history)?.key));
  const key = keys.size === 1 ? [...keys][0] : undefined;
  const calls = [...shown]
    .flatMap(([id, role]) => {
      const pair = pairs.get(id);
      return pair === undefined ? [] : [storyCall(id, role, pair, history, { ...options, withKeys: keys.size > 1 })];
    })
    .sort((a, b) => a.fromNs - b.fromNs || a.id - b.id);
  return {
    ...defined({ key }),
    impossible: found.impossible,
    calls,
    orders: found.orders.map(({ calls: order, state }) => {
      // Only the end of the order that is shown without gaps. The picture numbers these operations, and must not skip
      // any.
      let earlier = order.length;
      while (earlier > 0 && shown.has(order[earlier - 1] as number) && pairs.has(order[earlier - 1] as number))
        earlier--;
      return { calls: order.slice(earlier), earlier, state };
    }),
    omissions: omissions(calls, found.impossible, history, key),
    // The story adds the impossible operation to a core that does without it.
    minimal: found.minimal && found.core.includes(found.impossible),
    coreSize: new Set([...sortInvocations(found.core, pairs), found.impossible]).size,
    ...(found.core.length === 0 ? { lacksCore: true } : {}),
    ...defined({ allowed: found.allowed, mayNotBeFirst: found.mayNotBeFirst }),
    neverWritten: found.allowed !== undefined && isNeverWritten(found.impossible, history, pairs, options.initial),
    ...defined({
      wrongElement:
        found.allowed === undefined ? elementWrongIn(found.impossible, history, pairs, options.initial) : undefined,
    }),
    timed: options.timed ?? true,
  };
}

function elementWrongIn(
  impossible: number,
  history: readonly Operation[],
  pairs: ReadonlyMap<number, Pair>,
  initial: unknown,
): string | undefined {
  const callOf = ({ invokedAt, completedAt }: Pair): ListCall => ({
    invocation: history[invokedAt] as Operation,
    ...defined({ completion: completedAt === undefined ? undefined : history[completedAt] }),
  });
  const call = callOf(pairs.get(impossible) as Pair);
  if (!Array.isArray(call.completion?.value)) return undefined;
  const others = [...pairs.values()].map(callOf).filter(({ invocation }) => isAbout(invocation, call.invocation.key));
  return wrongElement(call, others, Array.isArray(initial) ? initial : []);
}

/** Maps the index of each invocation to the positions of the invocation and its completion. */
function pairUp(history: readonly Operation[]): ReadonlyMap<number, Pair> {
  const pairs = new Map<number, Pair>();
  const open = new Map<number, { readonly invokedAt: number; completedAt?: number }>();
  for (let position = 0; position < history.length; position++) {
    const { index, process, type } = history[position] as Operation;
    if (process === NEMESIS) continue;
    if (type === 'invoke') {
      const pair = { invokedAt: position };
      open.set(process, pair);
      pairs.set(index, pair);
      continue;
    }
    const pair = open.get(process);
    if (pair === undefined) continue;
    pair.completedAt = position;
    open.delete(process);
  }
  return pairs;
}

/**
 * Chooses the operations to show. An operation with several roles gets the most important one, because that is set
 * last.
 */
function chooseOperations(
  found: Contradiction,
  history: readonly Operation[],
  pairs: ReadonlyMap<number, Pair>,
): ReadonlyMap<number, Role> {
  const shown = new Map<number, Role>();
  for (const { calls } of found.orders) for (const id of calls.slice(-maxOfOrder)) shown.set(id, 'around');
  if (found.core.length === 0 && found.orders.length === 0) {
    const end = pairs.get(found.impossible)?.invokedAt ?? 0;
    const before = history
      .slice(0, end)
      .filter((operation) => operation.type === 'invoke' && isAbout(operation, history[end]?.key));
    for (const { index } of before.slice(-maxBefore)) shown.set(index, 'around');
  }
  for (const id of concurrentEffects(found.impossible, history, pairs).slice(-maxConcurrent)) shown.set(id, 'around');
  for (const id of sortInvocations(found.context, pairs).slice(-maxOfContext)) shown.set(id, 'context');
  for (const id of sortInvocations(found.core, pairs).slice(-maxOfCore)) shown.set(id, 'core');
  shown.set(found.impossible, 'impossible');
  return shown;
}

/** Drops indexes that belong to completions, and sorts the others by time. */
function sortInvocations(ids: readonly number[], pairs: ReadonlyMap<number, Pair>): readonly number[] {
  return ids.filter((id) => pairs.has(id)).sort((a, b) => a - b);
}

/**
 * Operations that can change the state while the impossible one is open. Readers will ask whether one of them explains
 * the result.
 */
function concurrentEffects(
  impossible: number,
  history: readonly Operation[],
  pairs: ReadonlyMap<number, Pair>,
): readonly number[] {
  const impossiblePair = pairs.get(impossible);
  const invocation = impossiblePair === undefined ? undefined : history[impossiblePair.invokedAt];
  const completion = impossiblePair?.completedAt === undefined ? undefined : history[impossiblePair.completedAt];
  if (invocation === undefined || completion === undefined) return [];
  const found: number[] = [];
  for (const [id, pair] of pairs) {
    const from = history[pair.invokedAt] as Operation;
    const to = pair.completedAt === undefined ? undefined : history[pair.completedAt];
    if (
      id === impossible ||
      onlyObserves(from) ||
      !isAbout(from, invocation.key) ||
      to?.type === 'fail' ||
      from.time > completion.time
    )
      continue;
    if (to === undefined || to.type === 'info' || to.time >= invocation.time) found.push(id);
  }
  return found;
}

/** Did no operation that began before the end of the impossible one name the value that it found? */
function isNeverWritten(
  impossible: number,
  history: readonly Operation[],
  pairs: ReadonlyMap<number, Pair>,
  initial: unknown,
): boolean {
  const pair = pairs.get(impossible);
  const invocation = invocationOf(impossible, pairs, history);
  if (pair?.completedAt === undefined || invocation === undefined) return false;
  const { type, value, time } = history[pair.completedAt] as Operation;
  // A failed cas found another value than the one that it names.
  if (type === 'fail') return false;
  const found = JSON.stringify(invocation.f === 'cas' && Array.isArray(invocation.value) ? invocation.value[0] : value);
  if (found === undefined || found === 'null' || found === JSON.stringify(initial)) return false;
  const names = (one: unknown): boolean => JSON.stringify(one) === found || (Array.isArray(one) && one.some(names));
  return ![...pairs].some(([id, { invokedAt, completedAt }]) => {
    const began = history[invokedAt] as Operation;
    if (id === impossible || onlyObserves(began) || !isAbout(began, invocation.key) || began.time > time) return false;
    return names(began.value) || (completedAt !== undefined && names((history[completedAt] as Operation).value));
  });
}

function invocationOf(
  id: number,
  pairs: ReadonlyMap<number, Pair>,
  history: readonly Operation[],
): Operation | undefined {
  const pair = pairs.get(id);
  return pair === undefined ? undefined : history[pair.invokedAt];
}

function isAbout(operation: Operation, key: string | undefined): boolean {
  return operation.process !== NEMESIS && (key === undefined || operation.key === undefined || operation.key === key);
}

function storyCall(
  id: number,
  role: Role,
  pair: Pair,
  history: readonly Operation[],
  { lineOf, withKeys }: StoryOptions & { readonly withKeys: boolean },
): StoryCall {
  const invocation = history[pair.invokedAt] as Operation;
  const completion = pair.completedAt === undefined ? undefined : history[pair.completedAt];
  const outcome = outcomeOf(completion);
  const node = invocation.node ?? completion?.node;
  const positions = [pair.invokedAt, ...(pair.completedAt === undefined ? [] : [pair.completedAt])];
  // One line can hold a whole operation.
  const lines = [...new Set(positions.flatMap((at) => lineOf?.(at) ?? []))];
  return {
    id,
    ...(completion === undefined ? {} : { completion: completion.index }),
    process: Number(invocation.process),
    ...defined({ client: invocation.client }),
    label: `${withKeys && invocation.key !== undefined ? `${shortText(invocation.key)}: ` : ''}${callLabel(invocation, completion)}`,
    f: invocation.f,
    input: invocation.value,
    output: completion?.value ?? null,
    outcome,
    role,
    fromNs: invocation.time,
    ...(completion === undefined || outcome === 'info' ? {} : { toNs: completion.time }),
    ...defined({ node }),
    ...(lines.length === 0 ? {} : { lines }),
  };
}

/**
 * Counts the operations that are left out, up to the end of the impossible one. Later operations can't explain its
 * result.
 */
function omissions(
  calls: readonly StoryCall[],
  impossible: number,
  history: readonly Operation[],
  key: string | undefined,
): readonly Omission[] {
  const instants = [
    ...new Set(calls.flatMap(({ fromNs, toNs }) => (toNs === undefined ? [fromNs] : [fromNs, toNs]))),
  ].sort((a, b) => a - b);
  const shown = new Set(calls.map(({ id }) => id));
  const endNs = calls.find(({ id }) => id === impossible)?.toNs ?? Number.POSITIVE_INFINITY;
  const counts = new Map<number, number>();
  let at = 0;
  for (const operation of history) {
    while (at < instants.length && (instants[at] as number) <= operation.time) at++;
    const after = instants[at - 1];
    if (after === undefined || at === instants.length || operation.time > endNs) continue;
    if (operation.type !== 'invoke' || shown.has(operation.index) || !isAbout(operation, key)) continue;
    counts.set(after, (counts.get(after) ?? 0) + 1);
  }
  return [...counts].map(([afterNs, count]) => ({ afterNs, count }));
}
