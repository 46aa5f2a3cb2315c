/**
 * Finds the order in which recorded events happened. Recorders give an `index`, times, both or neither, and clocks are
 * coarse or step back.
 *
 * - If there is an `index`, and times never go backwards in its order, the index decides. It also decides if there are
 *   no times.
 * - If there is no `index`, times decide if they never go backwards from line to line. Equal times of different clients
 *   overlap.
 * - If times go backwards, the file has two orders. If all lines of one client stand together, followed by those of the
 *   next, the order of the lines says nothing about different clients, and only the times count. Otherwise both orders
 *   are possible, and the verdict must be the same under both.
 */
import { NEMESIS, type Operation, type Process } from '../history/operation.ts';

/** Operations in an order that may be the true one, with the line of each. */
export interface EventList {
  readonly operations: readonly Operation[];
  /** Position of an operation → the line on which it begins, from 1. */
  readonly lines: readonly number[];
}

export type OrderSource = 'index' | 'lines' | 'times';

export interface OrderedHistory extends EventList {
  readonly order: OrderSource;
  /** The same events by their times, if these contradict `order` and neither is known to be wrong. */
  readonly byTimes?: EventList;
  /** The line of a drain that may have taken values which nobody named: also those that were there at the start. */
  readonly openDrainLine?: number;
  /** The lines of the drains that ended as `ok`. The operations have dequeues in their place. */
  readonly drainLines?: readonly number[];
  readonly warnings: readonly string[];
}

export interface RecordedEvents extends EventList {
  readonly hasTimes: boolean;
  /** How many events have an `index` in the file. */
  readonly indexes: 'all' | 'some' | 'none';
  /** The order of the lines, the indexes and the times of clients are all the same, as far as the file has them. */
  readonly isInOrder: boolean;
}

export function orderEvents(events: RecordedEvents): OrderedHistory {
  const ordered = inOrder(events);
  if (events.indexes !== 'some') return ordered;
  return { ...ordered, warnings: ['Only some operations have an index, so it was not used.', ...ordered.warnings] };
}

function inOrder({ hasTimes, indexes, operations, lines, isInOrder }: RecordedEvents): OrderedHistory {
  const events = { operations, lines };
  if (isInOrder && indexes !== 'some')
    return { ...events, order: indexes === 'all' ? 'index' : hasTimes ? 'times' : 'lines', warnings: [] };
  const byIndex = indexes === 'all' ? sortByIndex(events) : undefined;
  const recorded = byIndex ?? (indexes === 'none' ? events : renumber(events));
  const order = byIndex === undefined ? 'lines' : 'index';
  const { fallsAt, ties, differs } = describeTimes(recorded.operations);
  if (!hasTimes || !differs) {
    const isTied = hasTimes && ties;
    return {
      ...timesByPosition(recorded),
      order,
      warnings: isTied ? [`All times are equal, so the ${order} decided the order.`] : [],
    };
  }
  if (fallsAt === undefined) {
    if (byIndex === undefined) return { ...recorded, order: 'times', warnings: [] };
    return { ...(ties ? withDistinctTimes(recorded) : recorded), order, warnings: [] };
  }
  const byTimes = sortByTime(recorded);
  const line = recorded.lines[fallsAt] as number;
  if (clientsStandTogether(recorded.operations)) {
    const text = `Each client has its lines in one block, so the order of the operations comes from their times alone.`;
    return { ...byTimes, order: 'times', warnings: [text] };
  }
  const other = order === 'index' ? 'its index' : 'its lines';
  const warnings = [`Times go backwards on line ${line}, so the order of ${other} and that of its times differ.`];
  return { ...timesByPosition(recorded), order, byTimes, warnings };
}

/** Returns `undefined` if two events have the same index, because the index then gives no order. */
function sortByIndex({ operations, lines }: EventList): EventList | undefined {
  const isAscending = operations.every(
    ({ index }, position) => position === 0 || index > (operations[position - 1] as Operation).index,
  );
  if (isAscending) return { operations, lines };
  if (new Set(operations.map(({ index }) => index)).size < operations.length) return undefined;
  return sorted({ operations, lines }, (a, b) => a.index - b.index);
}

/** Gives each operation a unique index, because explanations of a violation name operations by their index. */
function renumber({ operations, lines }: EventList): EventList {
  return { operations: operations.map((operation, index) => ({ ...operation, index })), lines };
}

function sorted({ operations, lines }: EventList, compare: (a: Operation, b: Operation) => number): EventList {
  const positions = [...operations.keys()].sort(
    (a, b) => compare(operations[a] as Operation, operations[b] as Operation) || a - b,
  );
  return {
    operations: positions.map((at) => operations[at] as Operation),
    lines: positions.map((at) => lines[at] as number),
  };
}

interface Times {
  /** The first position whose time is before that of the previous client event. */
  readonly fallsAt?: number;
  /** Two neighbours have the same time. */
  readonly ties: boolean;
  /** Not all events have the same time. */
  readonly differs: boolean;
}

/** Looks at client events only: the nemesis may use another clock. */
function describeTimes(operations: readonly Operation[]): Times {
  let previous: number | undefined;
  let [ties, differs] = [false, false];
  for (let position = 0; position < operations.length; position++) {
    const { time, process } = operations[position] as Operation;
    if (process === NEMESIS) continue;
    if (previous !== undefined && time < previous) return { fallsAt: position, ties, differs: true };
    if (time === previous) ties = true;
    else if (previous !== undefined) differs = true;
    previous = time;
  }
  return { ties, differs };
}

const timesByPosition = ({ operations, lines }: EventList): EventList => ({
  operations: operations.map((operation, time) => ({ ...operation, time })),
  lines,
});

/**
 * Equal times count as concurrent, but here the order is known. So each event is at least a nanosecond after the
 * previous one.
 */
function withDistinctTimes({ operations, lines }: EventList): EventList {
  let previous = Number.NEGATIVE_INFINITY;
  const distinct = operations.map((operation) => {
    if (operation.process === NEMESIS) return operation;
    const time = operation.time > previous ? operation.time : previous + 1;
    previous = time;
    return time === operation.time ? operation : { ...operation, time };
  });
  return { operations: distinct, lines };
}

/** A client's own events stay in their order even if its clock stepped back between them. */
function sortByTime({ operations, lines }: EventList): EventList {
  const latest = new Map<Process, number>();
  const rising = operations.map((operation) => {
    const time = Math.max(operation.time, latest.get(operation.process) ?? Number.NEGATIVE_INFINITY);
    latest.set(operation.process, time);
    return time === operation.time ? operation : { ...operation, time };
  });
  return sorted({ operations: rising, lines }, (a, b) => a.time - b.time);
}

/** True for files that were written client by client. One client alone has no others to stand apart from. */
function clientsStandTogether(operations: readonly Operation[]): boolean {
  const seen = new Set<Process>();
  let current: Process | undefined;
  for (const { process } of operations) {
    if (process === NEMESIS || process === current) continue;
    if (seen.has(process)) return false;
    seen.add(process);
    current = process;
  }
  return seen.size > 1;
}
