/** The calls on an object that consists of several registers (*cells*), by cell. */
import { type Call, type CellActions, canonical, Interner } from '../../../models/index.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../../prepare/partitions.ts';

/** The accesses to one cell. The writes and the reads are each in the order of their invocations. */
export interface Cell {
  /** The number of the value that it held at first. */
  readonly initial: number;
  /** Local calls, and the numbers of the values that they wrote or read. A call reads before it writes. */
  readonly writers: number[];
  readonly written: number[];
  readonly readers: number[];
  readonly read: number[];
}

export interface CellCalls {
  readonly cells: readonly Cell[];
  readonly invokedAt: Int32Array;
  readonly completedAt: Int32Array;
}

/** `undefined` if a call can't be described by its accesses to cells. */
export function cellCalls(
  history: PartitionedHistory,
  partition: Partition,
  actionsOf: (call: Call) => CellActions | undefined,
  initialOf: (cell: string) => unknown,
): CellCalls | undefined {
  const values = new Interner();
  const cells = new Map<string, Cell>();
  const cellOf = (name: string): Cell => {
    let cell = cells.get(name);
    if (cell === undefined) {
      cell = { initial: values.intern(initialOf(name)), writers: [], written: [], readers: [], read: [] };
      cells.set(name, cell);
    }
    return cell;
  };
  for (let local = 0; local < partition.count; local++) {
    const actions = actionsOf(history.callOf(partition.calls[local] as number));
    if (actions === undefined) return undefined;
    for (const [name, value] of actions.reads) {
      const { readers, read } = cellOf(name);
      readers.push(local);
      read.push(values.intern(value));
    }
    for (const [name, value] of actions.writes) {
      const { writers, written } = cellOf(name);
      writers.push(local);
      written.push(values.intern(value));
    }
  }
  return { cells: [...cells.values()], invokedAt: invocationPositions(partition), completedAt: partition.completedAt };
}

/** Larger sets would take too much memory here. */
const MOST_READINGS = 2_000_000;

/**
 * The calls on a set. Each element is a cell that holds `true` or `false`, and a read of the whole set reads all of
 * them.
 */
export function elementCalls(
  history: PartitionedHistory,
  partition: Partition,
  initial: unknown,
): CellCalls | undefined {
  const nameOf = (element: unknown): string => canonical(element);
  const present = new Set((Array.isArray(initial) ? initial : []).map(nameOf));
  const elements = new Set(present);
  let reads = 0;
  for (const number of partition.calls) {
    const { f, input, output } = history.callOf(number);
    if (f !== 'read') elements.add(nameOf(input));
    else if (Array.isArray(output)) {
      reads++;
      for (const element of output) elements.add(nameOf(element));
    }
  }
  if (reads * elements.size > MOST_READINGS) return undefined;
  const actionsOf = ({ f, input, output }: Call): CellActions => {
    if (f === 'contains') return { reads: [[nameOf(input), output]], writes: [] };
    if (f !== 'read') return { reads: [], writes: [[nameOf(input), f === 'add']] };
    const found = new Set((output as readonly unknown[]).map(nameOf));
    return { reads: Array.from(elements, (element) => [element, found.has(element)] as const), writes: [] };
  };
  return cellCalls(history, partition, actionsOf, (element) => present.has(element));
}
