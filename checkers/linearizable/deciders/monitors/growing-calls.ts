/** The calls on a set or a log that only grows, as positions of events and numbers of values. */
import { type Call, type GrowingAction, Interner } from '../../../models/index.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../../prepare/partitions.ts';

export interface Span {
  readonly invoked: number;
  /** Position of the completion, or `NEVER`. */
  readonly completed: number;
}

export interface Insertion extends Span {
  readonly value: number;
  /** The position that the log reported, or `undefined`. */
  readonly at: number | undefined;
}

export interface Lookup extends Span {
  readonly value: number;
  readonly isThere: boolean;
}

export interface WholeRead extends Span {
  /** Distinct, for a set. */
  readonly values: Int32Array;
  readonly from: number;
}

export interface GrowingCalls {
  /** The values before the first operation. */
  readonly initial: Int32Array;
  /** Every number of a value is below this. */
  readonly valueCount: number;
  readonly insertions: readonly Insertion[];
  readonly lookups: readonly Lookup[];
  readonly reads: readonly WholeRead[];
}

/** `undefined` if an operation removes something. */
export function growingCalls(
  history: PartitionedHistory,
  partition: Partition,
  initial: unknown,
  { order, as }: { readonly order: 'set' | 'log'; as(call: Call): GrowingAction | undefined },
): GrowingCalls | undefined {
  const values = new Interner();
  const numbers = (list: readonly unknown[]): Int32Array => {
    const all = Int32Array.from(list, (value) => values.intern(value));
    // A recorder may list an element of a set twice.
    return order === 'set' ? Int32Array.from(new Set(all)) : all;
  };
  const initialValues = numbers(Array.isArray(initial) ? initial : []);
  const invokedAt = invocationPositions(partition);
  const insertions: Insertion[] = [];
  const lookups: Lookup[] = [];
  const reads: WholeRead[] = [];
  for (let local = 0; local < partition.count; local++) {
    const action = as(history.callOf(partition.calls[local] as number));
    if (action === undefined) return undefined;
    const span = { invoked: invokedAt[local] as number, completed: partition.completedAt[local] as number };
    if (action.kind === 'insert') insertions.push({ ...span, value: values.intern(action.value), at: action.at });
    else if (action.kind === 'contains')
      lookups.push({ ...span, value: values.intern(action.value), isThere: action.isThere });
    else reads.push({ ...span, values: numbers(action.values), from: action.from });
  }
  return { initial: initialValues, valueCount: values.size, insertions, lookups, reads };
}
