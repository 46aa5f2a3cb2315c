/** Cuts the operations around a violation out of a long history, so that a question about them takes little time. */
import type { EventList } from '../../history/formats/index.ts';
import { NEMESIS, type Operation } from '../../history/index.ts';
import { isOnKey, type Judged } from './judging.ts';

/** How many events of the violated object to keep on each side. */
const REACH = 2_000;

/**
 * The part asks less than the whole: an operation that began before it, and may still take effect, has an unknown outcome in it. So if no
 * initial state explains the part, none explains the whole. `undefined`: the violation is too near the start for a part to save time.
 */
export function nearViolation({ events, result: { key, firstImpossible } }: Judged): EventList | undefined {
  const { operations, lines } = events;
  const isWanted = key === undefined ? () => true : isOnKey(key);
  const own: number[] = [];
  for (let position = 0; position < operations.length; position++) if (isWanted(operations[position] as Operation)) own.push(position);
  const end = own.findLastIndex((position) => operations[position]?.index === firstImpossible?.completion);
  if (end < 2 * REACH) return undefined;

  const kept = new Map<number, Operation>();
  const keep = (position: number): void => void kept.set(position, operations[position] as Operation);
  const open = new Map<Operation['process'], number>();
  for (const position of own.slice(0, end - REACH)) {
    const { process, type } = operations[position] as Operation;
    if (process === NEMESIS) continue;
    const invocation = open.get(process);
    open.delete(process);
    if (type === 'invoke') open.set(process, position);
    else if (type === 'info' && invocation !== undefined) for (const line of [invocation, position]) keep(line);
  }
  // These never complete, so each needs a client of its own.
  let client = operations.reduce((most, { process }) => (typeof process === 'number' ? Math.max(most, process) : most), 0);
  for (const position of open.values()) kept.set(position, { ...(operations[position] as Operation), process: ++client });
  for (const position of own.slice(end - REACH, end + REACH)) if (!open.delete((operations[position] as Operation).process)) keep(position);
  const positions = [...kept.keys()].sort((a, b) => a - b);
  return {
    operations: positions.map((position) => kept.get(position) as Operation),
    lines: positions.map((position) => lines[position] as number),
  };
}
