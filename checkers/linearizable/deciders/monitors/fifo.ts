/**
 * A monitor by bad patterns for FIFO queues in which each value is enqueued at most once. Every history without a
 * linearization contains one of three patterns (Bouajjani, Emmi, Enea, Hamza, "On reducing linearizability to state
 * reachability", ICALP 2015, §4):
 * 1. a value is dequeued that was never enqueued, or it is dequeued twice, or before it was enqueued;
 * 2. value `a` is enqueued before value `b`, but `b` is dequeued before `a`, or `a` is never dequeued;
 * 3. a dequeue found the queue empty, although the queue certainly held a value at every moment of its interval.
 *
 * The monitor looks for these patterns in linear time, given the positions of all events. An enqueue that never
 * completed is open until the end if its value was dequeued. If not, it need not have taken effect.
 */
import { NEVER } from '../../search/problem.ts';
import { CollectionCut, type CollectionSpans } from './collection-spans.ts';

const NO_VALUE = -1;

/** `CollectionCut` finds patterns 1 and 3, which apply to every collection. This function adds pattern 2. */
export function fifoConflictBefore(spans: CollectionSpans, end: number): number {
  const cut = new CollectionCut(spans, end);
  const { insertInvoked } = spans;
  /** Position → value whose enqueue begins or ends there. */
  const valueAt = new Int32Array(end).fill(NO_VALUE);
  for (let value = 0; value < insertInvoked.length; value++) {
    const invokedAt = insertInvoked[value] as number;
    const inserted = cut.inserted(value);
    // An enqueue that need not have taken effect can't cause a conflict.
    if (invokedAt >= end || (inserted === NEVER && cut.removed(value) === NEVER)) continue;
    valueAt[invokedAt] = value;
    if (inserted !== NEVER) valueAt[inserted] = value;
  }
  // Of the values whose enqueue has completed, one stays in the queue longest. `latest` is the position up to which it
  // is certainly there.
  let latest = -1;
  let latestInserted = -1;
  for (let position = 0; position < end; position++) {
    const value = valueAt[position] as number;
    if (value === NO_VALUE) continue;
    if (insertInvoked[value] === position) {
      const removed = cut.removed(value);
      if (latest > removed) cut.addConflict(Math.max(removed, latestInserted));
    } else if (cut.presentUntil(value) > latest) {
      latest = cut.presentUntil(value);
      latestInserted = position;
    }
  }
  return cut.conflict;
}
