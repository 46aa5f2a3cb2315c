/**
 * For checkers that only compare times: moves events with equal times a little apart, so that the times show the order
 * of a client.
 */
import { NEMESIS, type Operation, type Process } from '../../../core/history/index.ts';
import { clientOf, realTimeOrder, type Ties } from '../prepare/calls.ts';

export interface TimesApart {
  /**
   * In each of these histories, an operation ends before another begins only if it really did. Together they show the
   * order of every client. If there are several, each call has a process of its own, because calls of one client may
   * overlap in them.
   */
  readonly certain: Iterable<readonly Operation[]>;
  /** Present if there are several of them. It has the order of the lines, which is stricter than each. */
  readonly recorded?: () => readonly Operation[];
}

/** The events of one time are spread over at most so many nanoseconds, so that durations stay as they are. */
const spreadNs = 100;

export function timesApart(operations: readonly Operation[]): TimesApart {
  const busy = busyClients(operations);
  if (busy.size === 0) return { certain: [operations] };
  if (realTimeOrder(operations).exact) return { certain: [spread(operations, 'concurrent')] };
  function* ofEachClient(): Generator<readonly Operation[]> {
    for (const client of busy) yield spread(withOwnProcesses(operations), { client });
  }
  return { certain: ofEachClient(), recorded: () => spread(operations, 'recorded') };
}

/** Clients that began an operation at the time at which their previous one ended. */
function busyClients(operations: readonly Operation[]): ReadonlySet<Process> {
  const endedAt = new Map<Process, number>();
  const busy = new Set<Process>();
  for (const operation of operations) {
    const { process, type, time } = operation;
    if (process === NEMESIS || type === 'info') continue;
    if (type !== 'invoke') endedAt.set(clientOf(operation), time);
    else if (endedAt.get(clientOf(operation)) === time) busy.add(clientOf(operation));
  }
  return busy;
}

function withOwnProcesses(operations: readonly Operation[]): readonly Operation[] {
  const open = new Map<Process, number>();
  return operations.map((operation, position) => {
    if (operation.process === NEMESIS) return operation;
    if (operation.type === 'invoke') open.set(operation.process, position);
    return { ...operation, process: open.get(operation.process) ?? position, client: Number(clientOf(operation)) };
  });
}

function spread(operations: readonly Operation[], ties: Ties): readonly Operation[] {
  const ordered = Array.from(
    realTimeOrder(operations, ties).positions,
    (position) => operations[position] as Operation,
  );
  const ofClients = [...ordered.keys()].filter((position) => ordered[position]?.process !== NEMESIS);
  const times = ofClients.map((position) => (ordered[position] as Operation).time);
  for (let from = 0, to = 0; from < times.length; from = to) {
    const time = times[from] as number;
    while (times[to] === time) to++;
    const room = Math.min(spreadNs, (times[to] ?? Number.POSITIVE_INFINITY) - time);
    for (let at = from + 1; at < to; at++) {
      const position = ofClients[at] as number;
      ordered[position] = { ...(ordered[position] as Operation), time: time + (room * (at - from)) / (to - from) };
    }
  }
  return ordered;
}
