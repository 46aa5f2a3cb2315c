/**
 * Reads files that have one entry for a whole operation, with the time of its call and that of its return. Each becomes an invocation and a
 * completion. Such files don't say in which order the events happened, so only the times order them.
 */
import { NEMESIS, type Operation, type Process } from '../operation.ts';
import type { EventList } from './order.ts';
import { completionOf, readsFrom } from './outcomes.ts';
import { HistoryFormatError, type RawOperation } from './raw-operation.ts';
import { observing, typeOf } from './spelling.ts';

/** True for an entry that describes a whole operation. An invocation may have a time named `start`, too. */
export const isWhole = ({ type, call }: RawOperation): boolean => call !== undefined && call !== null && type !== 'invoke';

export interface Split {
  readonly invocation: RawOperation;
  /** Absent: the entry has no time of return, so nobody knows the outcome. */
  readonly completion?: RawOperation;
}

export function splitWhole(entry: RawOperation, line: number): Split {
  if (entry.hasTwoUnits) throw new HistoryFormatError(line, 'expected the call and the return in one unit of time, got two units');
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

/**
 * Orders the events of whole operations by their times. Each invocation stands before its completion, if it has one. Operations of one client
 * that overlap are given to several clients, because a client does one at a time.
 */
export function orderWhole({ operations, lines }: EventList, areClientsKnown: boolean): EventList {
  const wholes = pairUp({ operations, lines }).filter(({ invocation }) => invocation.process !== NEMESIS);
  wholes.sort((a, b) => a.invocation.time - b.invocation.time || certainEnd(a) - certainEnd(b));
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

/** The client may have given up an operation without a known outcome at once, and have begun the next one at the same time. */
const certainEnd = (whole: Whole): number => (staysOpen(whole) ? whole.invocation : (whole.completion as Operation)).time;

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
      throw new HistoryFormatError(line, 'expected the operation to return after its call, got a return before it');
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
    // One client's operations follow one another, also at equal times. Not so if it is unknown, or does several things at once elsewhere.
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
    return { ...whole, invocation: numbered(invocation), ...(completion === undefined ? {} : { completion: numbered(completion) }) };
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
