/**
 * Replaces each `drain`, which empties a queue, by the dequeues that it stands for. They overlap, because the recorder
 * does not say in which order the values came out.
 *
 * - A drain that ended as `ok` names all values that it took out, and found the queue empty. So it also is a dequeue of
 *   `null`: no value that was there when it began can be left.
 * - A drain without a known outcome may have taken any value that came out nowhere else. A value that stayed in the
 *   queue could as well leave it at the end of the history. So each such value has a dequeue that begins with the drain
 *   and ends with the history.
 */
import { NEMESIS, type Operation, type Process } from '../history/operation.ts';
import { byKeys, looksIndependent } from './independent.ts';
import type { EventList } from './order.ts';
import { HistoryFormatError, show } from './raw-operation.ts';
import { textOf } from './text-of.ts';

interface Drain {
  readonly invokedAt: number;
  readonly completedAt?: number;
}

/** The line of the first drain that may have taken values which nobody named. */
export function openDrainLine({ operations, lines }: EventList): number | undefined {
  const open = findDrains(operations).find(
    ({ completedAt }) => completedAt === undefined || (operations[completedAt] as Operation).type === 'info',
  );
  return open && lines[open.invokedAt];
}

/** The lines on which the drains begin that ended as `ok`. */
export function drainLines({ operations, lines }: EventList): readonly number[] {
  return findDrains(operations).flatMap(({ invokedAt, completedAt }) =>
    completedAt !== undefined && (operations[completedAt] as Operation).type === 'ok'
      ? [lines[invokedAt] as number]
      : [],
  );
}

export function expandDrains(events: EventList): EventList {
  // Only a drain of one of several queues is invoked with a value: `[key nil]`.
  const hasPairs = events.operations.some(
    ({ type, f, value }) => type === 'invoke' && f === 'drain' && Array.isArray(value),
  );
  return hasPairs && looksIndependent(events.operations) ? byKeys(events, expandByKey) : expandByKey(events);
}

function expandByKey(events: EventList): EventList {
  const { operations, lines } = events;
  const drains = findDrains(operations);
  if (drains.length === 0 || !operations.some(({ f }) => f === 'enqueue' || f === 'dequeue')) return events;
  const added = new AddedOperations(operations);
  const replaced = new Set<number>();
  const firstUnfinished = new Map<string | undefined, number>();
  for (const { invokedAt, completedAt } of drains) {
    const completion = completedAt === undefined ? undefined : operations[completedAt];
    if (completion?.type === 'fail') continue;
    if (completion?.type === 'ok') {
      const values = completion.value ?? [];
      if (!Array.isArray(values))
        throw new HistoryFormatError(
          lines[completedAt as number] as number,
          'a list of the drained values',
          show(values),
        );
      for (const value of values) added.dequeue(invokedAt, { at: completedAt as number, value });
      continue;
    }
    replaced.add(invokedAt);
    if (completedAt !== undefined) replaced.add(completedAt);
    const { key } = operations[invokedAt] as Operation;
    firstUnfinished.set(key, Math.min(invokedAt, firstUnfinished.get(key) ?? invokedAt));
  }
  for (const [key, invokedAt] of firstUnfinished) {
    const ofKey = operations.filter((operation) => operation.key === key);
    // Without any real result, results that are only assumed would pass for evidence.
    if (!ofKey.some(({ type, f }) => type === 'ok' && (f === 'dequeue' || f === 'drain'))) {
      added.dequeue(invokedAt);
      continue;
    }
    // If a single dequeue may have taken one of the values, it is open which one.
    const isOpen = hasUnfinishedDequeue(ofKey);
    for (const value of valuesNotTaken(ofKey))
      added.dequeue(invokedAt, isOpen ? undefined : { at: operations.length, value });
  }
  const isTimed = operations.some(({ time }, position) => time !== position);
  const expanded = operations.flatMap((operation, position) => {
    const { f, type, process } = operation;
    const renamed = f === 'drain' && process !== NEMESIS ? { ...operation, f: 'dequeue', value: null } : operation;
    const own = replaced.has(position) ? [] : [renamed];
    const others = added.at(position);
    const all = type === 'invoke' ? [...own, ...others] : [...others, ...own];
    return all.map((one) => ({ one, line: lines[position] as number }));
  });
  for (const one of added.at(operations.length)) expanded.push({ one, line: lines.at(-1) as number });
  return {
    operations: expanded.map(({ one }, position) => (isTimed ? one : { ...one, time: position })),
    lines: expanded.map(({ line }) => line),
  };
}

function findDrains(operations: readonly Operation[]): readonly Drain[] {
  const open = new Map<Process, number>();
  const drains: Drain[] = [];
  for (const [position, { process, type, f }] of operations.entries()) {
    if (f !== 'drain' || process === NEMESIS) continue;
    const invokedAt = open.get(process);
    if (type === 'invoke') open.set(process, position);
    else if (invokedAt !== undefined) {
      drains.push({ invokedAt, completedAt: position });
      open.delete(process);
    }
  }
  return [...drains, ...[...open.values()].map((invokedAt) => ({ invokedAt }))];
}

/** The enqueued values that no successful operation took out, each as often as it is missing. */
function valuesNotTaken(operations: readonly Operation[]): readonly unknown[] {
  const taken = new Map<string, number>();
  const take = (value: unknown): void => {
    taken.set(textOf(value), (taken.get(textOf(value)) ?? 0) + 1);
  };
  const open = new Map<Process, unknown>();
  const enqueued: unknown[] = [];
  for (const { process, type, f, value } of operations) {
    if (f === 'enqueue') {
      if (type === 'invoke') open.set(process, value);
      else {
        // Some recorders know the value only when the operation has ended.
        if (type !== 'fail') enqueued.push(open.get(process) ?? value);
        open.delete(process);
      }
    } else if (type === 'ok' && f === 'dequeue') take(value);
    else if (type === 'ok' && f === 'drain' && Array.isArray(value)) for (const one of value) take(one);
  }
  return [...enqueued, ...open.values()].filter((value) => {
    const times = taken.get(textOf(value)) ?? 0;
    taken.set(textOf(value), times - 1);
    return times <= 0;
  });
}

function hasUnfinishedDequeue(operations: readonly Operation[]): boolean {
  const open = new Set<Process>();
  for (const { process, type, f } of operations) {
    if (f !== 'dequeue') continue;
    if (type === 'invoke') open.add(process);
    else if (type !== 'info') open.delete(process);
  }
  return open.size > 0;
}

/** The dequeues that a drain stands for, each by a client of its own. */
class AddedOperations {
  readonly #operations: readonly Operation[];
  readonly #byPosition = new Map<number, Operation[]>();
  #index = 0;
  #process = 0;
  /** The time of the last operation of a client. */
  #end = 0;

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    for (const { index, process, time } of operations) {
      this.#index = Math.max(this.#index, index + 1);
      if (process === NEMESIS) continue;
      this.#process = Math.max(this.#process, process + 1);
      this.#end = time;
    }
  }

  dequeue(invokedAt: number, result?: { readonly at: number; readonly value: unknown }): void {
    const process = this.#process++;
    const drain = this.#operations[invokedAt] as Operation;
    this.#add(invokedAt, drain, { process, type: 'invoke', value: null });
    if (result === undefined) return;
    const time = this.#operations[result.at]?.time ?? this.#end;
    this.#add(result.at, { ...drain, time }, { process, type: 'ok', value: result.value });
  }

  at(position: number): readonly Operation[] {
    return this.#byPosition.get(position) ?? [];
  }

  #add(position: number, drain: Operation, fields: Pick<Operation, 'process' | 'type' | 'value'>): void {
    const { error: _, ...common } = drain;
    const added = this.#byPosition.get(position) ?? [];
    added.push({
      ...common,
      client: drain.client ?? Number(drain.process),
      f: 'dequeue',
      index: this.#index++,
      ...fields,
    });
    this.#byPosition.set(position, added);
  }
}
