/**
 * Reads files that have one entry for a whole operation, with the time of its call and that of its return. Each becomes
 * an invocation and a completion. Such files don't say in which order the events happened, so the times order them,
 * unless all are equal.
 */
import { NEMESIS, type Operation, type Process } from '../history/operation.ts';
import { completionOf, readsFrom } from './infer/outcomes.ts';
import { observing, typeOf } from './infer/spelling.ts';
import type { EventList, OrderedHistory } from './order.ts';
import { HistoryFormatError, type RawOperation } from './raw-operation.ts';

/** True for an entry that describes a whole operation. An invocation may have a time named `start`, too. */
export const isWhole = ({ type, call }: RawOperation): boolean =>
  call !== undefined && call !== null && type !== 'invoke';

export interface Split {
  readonly invocation: RawOperation;
  /** Absent: the entry has no time of return, so nobody knows the outcome. */
  readonly completion?: RawOperation;
}

export function splitWhole(entry: RawOperation, line: number): Split {
  if (entry.hasTwoUnits) throw new HistoryFormatError(line, 'the call and the return in one unit of time', 'two units');
  const { call, return: returned, succeeded: _, index: __, ...common } = entry;
  // Some recorders call the function `type`.
  const f = entry.f ?? (typeof entry.type === 'string' && typeOf(entry.type) === undefined ? entry.type : undefined);
  const { value = null, input = observing.has(f) && !readsFrom(entry) ? null : value } = entry;
  const invocation = { ...common, f, type: 'invoke', time: call, value: input, error: undefined };
  if (returned === undefined || returned === null) return { invocation };
  return {
    invocation,
    completion: { ...common, f, time: returned, ...completionOf({ ...entry, f }, line) },
  };
}

/** `indexes`: the `index` of each whole operation, in the order of the file. */
export function orderWhole(events: EventList, areClientsKnown: boolean, indexes: readonly unknown[]): OrderedHistory {
  const paired = pairUp(events).filter(({ invocation }) => invocation.process !== NEMESIS);
  const byIndex = sortByIndex(paired, indexes);
  const wholes = byIndex ?? paired;
  const byTimes = eventsOf(wholes, areClientsKnown);
  if (wholes.every(({ completion }) => completion === undefined))
    return { ...byTimes, order: 'times', warnings: [withoutReturns] };
  const [first] = byTimes.operations;
  const isOneClient = areClientsKnown && wholes.every(({ invocation }) => invocation.process === first?.process);
  if (first?.time !== byTimes.operations.at(-1)?.time || isOneClient || wholes.length === 1)
    return { ...byTimes, order: 'times', warnings: [] };
  // One place in a list can't show that two operations overlapped. Taking the list as the order could invent a
  // violation, and ignoring it could hide one. So the verdict has to hold under both.
  const order = byIndex === undefined ? 'lines' : 'index';
  const warning =
    `All times are equal, and the ${order} can't show which operations overlapped. ` +
    'With --order recorded, each ended before the next began. With --order times, those of different clients overlap.';
  return { ...eventsOf(wholes.map(atItsPlace), areClientsKnown), order, byTimes, warnings: [warning] };
}

const withoutReturns =
  'No entry has a time of return, so no outcome is known. A duration is not enough: add a field such as "end".';

/** `undefined`: not every operation has an index of its own. */
function sortByIndex(wholes: readonly Whole[], indexes: readonly unknown[]): readonly Whole[] | undefined {
  if (!indexes.every(Number.isSafeInteger) || new Set(indexes).size < indexes.length) return undefined;
  return [...wholes.keys()].sort((a, b) => Number(indexes[a]) - Number(indexes[b])).map((at) => wholes[at] as Whole);
}

const atItsPlace = ({ invocation, completion, line }: Whole, place: number): Whole => ({
  invocation: { ...invocation, time: 2 * place },
  ...(completion === undefined ? {} : { completion: { ...completion, time: 2 * place + 1 } }),
  line,
});

/**
 * Orders the events of whole operations by their times. Each invocation stands before its completion, if it has one.
 * Operations of one client that overlap are given to several clients, because a client does one at a time.
 */
function eventsOf(recorded: readonly Whole[], areClientsKnown: boolean): EventList {
  const wholes = recorded.toSorted((a, b) => a.invocation.time - b.invocation.time || certainEnd(a) - certainEnd(b));
  const events = separateOverlapping(wholes, areClientsKnown)
    .flatMap(({ invocation, completion, line }) =>
      [invocation, completion].flatMap((operation) => (operation === undefined ? [] : [{ operation, line }])),
    )
    .sort((a, b) => a.operation.time - b.operation.time);
  return {
    operations: events.map(({ operation }, index) => ({ ...operation, index })),
    lines: events.map(({ line }) => line),
  };
}

interface Whole {
  readonly invocation: Operation;
  readonly completion?: Operation;
  readonly line: number;
}

/**
 * The client may have given up an operation without a known outcome at once, and have begun the next one at the same
 * time.
 */
const certainEnd = (whole: Whole): number =>
  (staysOpen(whole) ? whole.invocation : (whole.completion as Operation)).time;

const staysOpen = ({ completion }: Whole): boolean => completion === undefined || completion.type === 'info';

function pairUp({ operations, lines }: EventList): Whole[] {
  const wholes: Whole[] = [];
  for (let position = 0; position < operations.length; position++) {
    const invocation = operations[position] as Operation;
    const line = lines[position] as number;
    const next = operations[position + 1];
    if (next === undefined || next.type === 'invoke') {
      wholes.push({ invocation, line });
      continue;
    }
    if (next.time < invocation.time)
      throw new HistoryFormatError(line, 'the operation to return after its call', 'a return before it');
    wholes.push({ invocation, completion: next, line });
    position++;
  }
  return wholes;
}

/** A number that a client has, and the time from which it can be used again. */
interface Lane {
  readonly process: Process;
  freeAt: number;
}

/** How many numbers of a client to try before it gets another one. */
const maxTried = 64;

/** Gives operations of one client that overlap different process numbers. `wholes` are in the order of their calls. */
function separateOverlapping(wholes: readonly Whole[], areClientsKnown: boolean): readonly Whole[] {
  const lanesOf = new Map<Process, Lane[]>();
  const concurrent = clientsThatOverlap(wholes);
  let next = wholes.reduce((largest, { invocation }) => Math.max(largest, Number(invocation.process) || 0), 0) + 1;
  return wholes.map((whole) => {
    const { invocation, completion } = whole;
    const { process, time } = invocation;
    const lanes = lanesOf.get(process) ?? [];
    lanesOf.set(process, lanes);
    // One client's operations follow one another, also at equal times. Not so if it is unknown, or does several things
    // at once elsewhere.
    const isSequential = areClientsKnown && !concurrent.has(process);
    let lane = lanes.slice(-maxTried).find(({ freeAt }) => freeAt < time || (isSequential && freeAt === time));
    if (lane === undefined) {
      lane = { process: lanes.length === 0 ? process : next++, freeAt: 0 };
      lanes.push(lane);
    }
    // An operation without a known outcome may still take effect much later, so the next one doesn't come after it.
    lane.freeAt = staysOpen(whole) ? Number.POSITIVE_INFINITY : certainEnd(whole);
    if (lane.process === process) return whole;
    const names = { process: lane.process, ...(isSequential ? { client: Number(process) } : {}) };
    const numbered = (operation: Operation): Operation => ({ ...operation, ...names });
    return {
      ...whole,
      invocation: numbered(invocation),
      ...(completion === undefined ? {} : { completion: numbered(completion) }),
    };
  });
}

/** Clients that began an operation while an earlier one was still waiting for its answer. */
function clientsThatOverlap(wholes: readonly Whole[]): ReadonlySet<Process> {
  const busyUntil = new Map<Process, number>();
  const found = new Set<Process>();
  for (const whole of wholes) {
    const { process, time } = whole.invocation;
    if (time < (busyUntil.get(process) ?? time)) found.add(process);
    else busyUntil.set(process, certainEnd(whole));
  }
  return found;
}
