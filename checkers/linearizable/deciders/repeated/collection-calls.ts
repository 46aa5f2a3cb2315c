/** The calls on a collection in which a value can be inserted several times. */
import { type Call, type CollectionAction, Interner } from '../../../models/index.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../../prepare/partitions.ts';
import { NEVER } from '../../search/problem.ts';

/** Positions in the partition's events. */
export interface Span {
  readonly invoked: number;
  /** `NEVER` if the call may also have had no effect. */
  readonly completed: number;
}

export interface ValueSpan extends Span {
  readonly value: number;
}

export interface CollectionCalls {
  /** Every number of a value is below this. */
  readonly valueCount: number;
  readonly insertions: readonly ValueSpan[];
  readonly removals: readonly ValueSpan[];
  /** The removals that found the collection empty. */
  readonly empties: readonly Span[];
  /** The invocations of the removals with an unknown result, in ascending order. */
  readonly unknownRemovals: readonly number[];
}

/** `undefined` if a call can't be described as a collection action. */
export function collectionCalls(
  history: PartitionedHistory,
  partition: Partition,
  actionOf: (call: Call) => CollectionAction | undefined,
): CollectionCalls | undefined {
  const invokedAt = invocationPositions(partition);
  const values = new Interner();
  const insertions: ValueSpan[] = [];
  const removals: ValueSpan[] = [];
  const empties: Span[] = [];
  const unknownRemovals: number[] = [];
  for (let local = 0; local < partition.count; local++) {
    const action = actionOf(history.callOf(partition.calls[local] as number));
    if (action === undefined) return undefined;
    const span = { invoked: invokedAt[local] as number, completed: partition.completedAt[local] as number };
    if (action.kind === 'remove-unknown') unknownRemovals.push(span.invoked);
    else if (action.kind === 'empty') empties.push(span);
    else (action.kind === 'insert' ? insertions : removals).push({ ...span, value: values.intern(action.value) });
  }
  return {
    valueCount: values.size,
    insertions,
    removals,
    empties,
    unknownRemovals: unknownRemovals.sort((a, b) => a - b),
  };
}

/** The calls before position `end`. Those that complete later may also have had no effect. */
export function callsBefore(
  { valueCount, insertions, removals, empties, unknownRemovals }: CollectionCalls,
  end: number,
): CollectionCalls {
  const cut = <S extends Span>(spans: readonly S[]): S[] =>
    spans.flatMap((span) => (span.invoked >= end ? [] : [span.completed < end ? span : { ...span, completed: NEVER }]));
  return {
    valueCount,
    insertions: cut(insertions),
    removals: cut(removals),
    empties: empties.filter(({ completed }) => completed < end),
    unknownRemovals: unknownRemovals.filter((invoked) => invoked < end),
  };
}

/**
 * The same collection without all other values. A removal with an unknown result may have removed one of these values.
 */
export function withValues(calls: CollectionCalls, values: ReadonlySet<number>): CollectionCalls {
  const isKept = ({ value }: ValueSpan): boolean => values.has(value);
  return { ...calls, insertions: calls.insertions.filter(isKept), removals: calls.removals.filter(isKept) };
}
