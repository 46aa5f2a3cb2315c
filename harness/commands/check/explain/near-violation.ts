/** Cuts the operations around a violation out of a long history, so that a question about them takes little time. */
import { isDeepStrictEqual } from 'node:util';
import type { EventList } from '../../../../core/formats/index.ts';
import { NEMESIS, type Operation } from '../../../../core/history/index.ts';
import { isOnKey, type ModelOutcome } from '../model.ts';

/** How many events of the violated object to keep on each side, at least. */
const REACH = 2_000;

/**
 * The part asks less than the whole: an operation that is open at one of its ends has an unknown outcome in it. So if
 * no initial state explains the part, none explains the whole. `undefined`: there is no such part, or it would save no
 * time.
 */
export function nearViolation({ events, result: { key, firstImpossible } }: ModelOutcome): EventList | undefined {
  const { operations, lines } = events;
  const isWanted = key === undefined ? () => true : isOnKey(key);
  const own: number[] = [];
  for (let position = 0; position < operations.length; position++) {
    if (isWanted(operations[position] as Operation) && operations[position]?.process !== NEMESIS) own.push(position);
  }
  const eventAt = (at: number): Operation | undefined => operations[own[at] ?? -1];
  const violation = own.findLastIndex((position) => operations[position]?.index === firstImpossible?.completion);
  let [from, to] = [violation - REACH, violation + REACH];
  // Events with equal times may have happened in any order, so they stay together.
  while (from > 0 && eventAt(from - 1)?.time === eventAt(from)?.time) from--;
  while (to < own.length && eventAt(to - 1)?.time === eventAt(to)?.time) to++;
  if (from < REACH) return undefined;

  const kept = new Map<number, Operation>();
  const open = new Map<Operation['process'], number>();
  let client = operations.reduce((most, { process }) => (process === NEMESIS ? most : Math.max(most, process)), 0);
  const keep = (invoked: number, completed?: number): boolean => {
    const [invocation, completion] = [eventAt(invoked) as Operation, eventAt(completed ?? -1)];
    if (invoked >= to || (completed !== undefined && completed < from && completion?.type !== 'info')) return true;
    if (invoked >= from && completed !== undefined && completed < to) {
      kept.set(invoked, invocation).set(completed, completion as Operation);
      return true;
    }
    // It never completes, so it needs a client of its own.
    kept.set(invoked, { ...invocation, process: ++client });
    return completion === undefined || !addsValue(invocation, completion);
  };
  for (let at = 0; at < own.length; at++) {
    const { process, type } = eventAt(at) as Operation;
    const invoked = open.get(process);
    if (type === 'invoke') open.set(process, at);
    else if (open.delete(process) && !keep(invoked as number, at)) return undefined;
  }
  for (const invoked of open.values()) keep(invoked);
  const places = [...kept.keys()].sort((a, b) => a - b);
  return {
    operations: places.map((at) => kept.get(at) as Operation),
    lines: places.map((at) => lines[own[at] as number] as number),
  };
}

/** Only the completion of a change may say which value it left. */
function addsValue({ f, value: argument }: Operation, { value }: Operation): boolean {
  return f !== 'read' && f !== 'get' && value !== null && value !== undefined && !isDeepStrictEqual(argument, value);
}
