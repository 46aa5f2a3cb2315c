/**
 * Greedy matching decides logs to which a value can be appended several times. It finds out which append wrote each
 * position, and gives every append a value of its own. Then the monitor for distinct values decides.
 *
 * Reads show which value a position has, but several appends may have written it. Each position takes an append that
 * was invoked before any later one completed: of those that completed, the one that completed first, because the others
 * can wait longer. Appends that never completed fill the rest. Of these, the last to be invoked is the best choice,
 * because the others can also take earlier positions.
 */
import { NEVER } from '../../search/problem.ts';
import type { GrowingCalls, Insertion, WholeRead } from './growing-calls.ts';
import { isLogImpossible, positionsOf, UNKNOWN } from './growing-log.ts';

/** Has the history before position `end` no linearization? `undefined`: that is not certain. */
export function isRepeatedLogImpossible(calls: GrowingCalls, end: number): boolean | undefined {
  const { initial, insertions, reads } = calls;
  const valueAt = positionsOf(calls, end);
  if (valueAt === undefined) return true;
  const writers = writersOf(calls, valueAt, end);
  // If no read returned some position, another choice may be better.
  const isCertain = !valueAt.includes(UNKNOWN);
  if (writers === undefined) return isCertain || undefined;
  const nameAt = (position: number): number =>
    position < initial.length ? position : initial.length + (writers[position] ?? insertions.length);
  const renamed: GrowingCalls = {
    initial: initial.map((_, position) => position),
    valueCount: initial.length + insertions.length + 1,
    insertions: insertions.map((insertion, number) => ({ ...insertion, value: initial.length + number })),
    lookups: [],
    reads: reads.map((read) =>
      read.completed < end ? { ...read, values: read.values.map((_, at) => nameAt(read.from + at)) } : read,
    ),
  };
  return isLogImpossible(renamed, end) ? isCertain || undefined : false;
}

/**
 * Position → the number of the append that wrote it, if it is known to have a value. `undefined` if no append can have
 * written one of them.
 */
function writersOf(
  { initial, insertions, reads }: GrowingCalls,
  valueAt: readonly number[],
  end: number,
): (number | undefined)[] | undefined {
  const writers: (number | undefined)[] = valueAt.map(() => undefined);
  /** Value → the appends that can have any position, in the order of their completions. */
  const completed = new Map<number, number[]>();
  /** The same for those that never completed, in the order of their invocations. */
  const open = new Map<number, number[]>();
  const waiting: number[] = [];
  for (const [number, { value, at, invoked, completed: position }] of insertions.entries()) {
    if (invoked >= end) continue;
    if (at !== undefined && position < end) {
      if (writers[at] !== undefined || at < initial.length) return undefined;
      writers[at] = number;
    } else {
      if (position < end) waiting.push(number);
      const byValue = position < end ? completed : open;
      const same = byValue.get(value);
      if (same === undefined) byValue.set(value, [number]);
      else same.push(number);
    }
  }
  const callOf = (number: number | undefined): Insertion | undefined =>
    number === undefined ? undefined : insertions[number];
  const completionOf = (number: number): number => (insertions[number] as Insertion).completed;
  for (const same of [...completed.values(), waiting]) same.sort((a, b) => completionOf(a) - completionOf(b));
  const deadlines = laterCompletions(
    writers.map((writer) => callOf(writer)?.completed ?? NEVER),
    reads,
    end,
  );
  const isPlaced = new Set<number>();
  let first = 0;
  for (let position = initial.length; position < valueAt.length; position++) {
    if (valueAt[position] === UNKNOWN || writers[position] !== undefined) continue;
    while (first < waiting.length && isPlaced.has(waiting[first] as number)) first++;
    const next = waiting[first];
    const deadline = Math.min(deadlines[position] as number, next === undefined ? NEVER : completionOf(next));
    const isInTime = (number: number): boolean => (insertions[number] as Insertion).invoked < deadline;
    const value = valueAt[position] as number;
    const writer =
      takeFrom(completed.get(value), (same) => same.findIndex(isInTime)) ??
      takeFrom(open.get(value), (same) => same.findLastIndex(isInTime));
    if (writer === undefined) return undefined;
    writers[position] = writer;
    isPlaced.add(writer);
  }
  return writers;
}

function takeFrom(numbers: number[] | undefined, find: (numbers: readonly number[]) => number): number | undefined {
  const at = numbers === undefined ? -1 : find(numbers);
  return at === -1 ? undefined : numbers?.splice(at, 1)[0];
}

/**
 * Position → the earliest completion of a call that took effect after the append at this position: another append or a
 * read.
 */
function laterCompletions(appended: readonly number[], reads: readonly WholeRead[], end: number): number[] {
  const earliest = [...appended, NEVER];
  for (const { from, values, completed } of reads) {
    const last = from + values.length - 1;
    if (completed < end && values.length > 0) earliest[last] = Math.min(earliest[last] as number, completed);
  }
  for (let position = appended.length - 1; position >= 0; position--) {
    earliest[position] = Math.min(earliest[position] as number, earliest[position + 1] as number);
  }
  return earliest;
}
