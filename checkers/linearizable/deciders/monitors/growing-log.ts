/**
 * A monitor by stages, with a greedy choice of positions, for logs to which each value is appended at most once.
 *
 * A log only grows, so each position has one value for good. Reads and reported positions show which. Then the stages
 * (see `stages.ts`) are: reads of the empty log, the append of the first value, reads of one value, the append of the
 * second value, and so on.
 *
 * Appends of values that nobody read get the positions that are left. They take the earliest position for which they
 * were invoked in time, in the order of their completions. If any order explains the history, so does this one:
 * exchange two such appends that are in another order.
 */
import { NEVER } from '../../search/problem.ts';
import type { GrowingCalls, Insertion } from './growing-calls.ts';
import { Stages } from './stages.ts';

/** The value of a position that no read returned. */
export const UNKNOWN = -1;

type Append = Pick<Insertion, 'invoked' | 'completed' | 'at'>;

export function hasDistinctValues({ initial, valueCount, insertions }: GrowingCalls): boolean {
  const seen = new Uint8Array(valueCount);
  const isNew = (value: number): boolean => {
    const before = seen[value];
    seen[value] = 1;
    return before === 0;
  };
  return initial.every(isNew) && insertions.every(({ value }) => isNew(value));
}

/**
 * Has the history before position `end` no linearization? Operations that complete later count as open, and have
 * reported no position.
 */
export function isLogImpossible(calls: GrowingCalls, end: number): boolean {
  const { initial, valueCount, insertions, reads } = calls;
  const valueAt = positionsOf(calls, end);
  if (valueAt === undefined) return true;
  const appends: (Append | undefined)[] = Array.from({ length: valueCount });
  for (const { value, invoked, completed, at } of insertions) {
    if (invoked >= end) continue;
    appends[value] = completed < end ? { invoked, completed, at } : { invoked, completed: NEVER, at: undefined };
  }

  const stages = new Stages(2 * (initial.length + insertions.length) + 2);
  const gaps: number[] = [];
  for (const [position, value] of valueAt.entries()) {
    const append = position < initial.length ? initially : appends[value];
    if (value === UNKNOWN) gaps.push(position);
    // The value was never appended, or a read returned it at two positions.
    else if (append === undefined || (append.at ?? position) !== position) return true;
    else stages.add(2 * position + 1, append.invoked, append.completed);
    appends[value] = undefined;
  }
  for (const { values, from, invoked, completed } of reads) {
    if (completed >= end) continue;
    if (values.length > 0 || from === 0) stages.add(2 * (from + values.length), invoked, completed);
    // An empty answer says only that the value at `from` was not there yet.
    else if (from <= initial.length + insertions.length) stages.add(2 * from, invoked, NEVER);
  }
  if (stages.hasConflict()) return true;
  const unread = appends.filter((append) => append !== undefined);
  const rest = fillGaps(gaps, unread, stages);
  if (rest === undefined) return true;
  const completed = rest.filter((append) => append.completed !== NEVER).sort((a, b) => a.completed - b.completed);
  for (const [at, append] of completed.entries())
    stages.add(2 * (valueAt.length + at) + 1, append.invoked, append.completed);
  return stages.hasConflict();
}

/** Initial values were there before the first event. */
const initially: Append = { invoked: -1, completed: -1, at: undefined };

/**
 * Gives each position that nobody read one of the appends that nobody read: of those that were invoked in time, the one
 * that completed first. Returns the appends that are left, or `undefined` if there are too few.
 */
function fillGaps(gaps: readonly number[], unread: readonly Append[], stages: Stages): readonly Append[] | undefined {
  const byInvocation = unread.toSorted((a, b) => b.invoked - a.invoked);
  const byCompletion: Append[] = [];
  for (const [place, deadline] of stages.completedAfter(gaps.map((position) => 2 * position + 1)).entries()) {
    while ((byInvocation.at(-1)?.invoked ?? NEVER) < deadline)
      insertByCompletion(byCompletion, byInvocation.pop() as Append);
    const append = byCompletion.pop();
    if (append === undefined) return undefined;
    stages.add(2 * (gaps[place] as number) + 1, append.invoked, append.completed);
  }
  return [...byInvocation, ...byCompletion];
}

/** Keeps the earliest completion last. */
function insertByCompletion(sorted: Append[], append: Append): void {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as Append).completed > append.completed) low = middle + 1;
    else high = middle;
  }
  sorted.splice(low, 0, append);
}

/** Position → its value, or `UNKNOWN`. `undefined` if two operations saw different values at one position. */
export function positionsOf({ initial, insertions, reads }: GrowingCalls, end: number): number[] | undefined {
  const valueAt: number[] = [...initial];
  const mostValues = initial.length + insertions.length;
  const place = (position: number, value: number): boolean => {
    if (!Number.isInteger(position) || position < 0 || position >= mostValues) return false;
    while (valueAt.length <= position) valueAt.push(UNKNOWN);
    const before = valueAt[position];
    valueAt[position] = value;
    return before === UNKNOWN || before === value;
  };
  for (const { value, at, completed } of insertions) {
    if (at !== undefined && completed < end && !place(at, value)) return undefined;
  }
  for (const { values, from, completed } of reads) {
    if (completed >= end) continue;
    for (let at = 0; at < values.length; at++) if (!place(from + at, values[at] as number)) return undefined;
  }
  return valueAt;
}
