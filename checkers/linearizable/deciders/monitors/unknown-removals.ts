/**
 * Earliest-deadline-first scheduling finds out which values the removals with an unknown result took.
 *
 * Such a removal takes at most one value, at any time after its invocation. A value has a *deadline* if it must have
 * been removed before some completion, for example because a removal found the collection empty later. The removal that
 * was invoked first takes the value with the earliest deadline, the second one the next value, and so on. If even then
 * a removal was invoked too late, there are too few removals: no choice explains the history.
 */
import type { CollectionOrder } from '../../../models/index.ts';
import { NEVER } from '../../search/problem.ts';
import { CollectionCut, type CollectionSpans } from './collection-spans.ts';
import { SuffixLeast } from './trees.ts';

export interface TakenValues {
  /**
   * The same spans, in which each of these removals took a certain value. A linearization of them is one of the
   * history.
   */
  readonly spans: CollectionSpans;
  /** The completion by which there were certainly too few removals, or -1. */
  readonly conflict: number;
}

/** Judges the events before position `end`; operations that complete later count as open. */
export function takeValues(spans: CollectionSpans, order: CollectionOrder, end: number): TakenValues {
  const cut = new CollectionCut(spans, end);
  const deadlines = deadlinesIn(cut, order);
  const urgent: number[] = [];
  for (const [value, deadline] of deadlines.entries())
    if (deadline !== NEVER && cut.presentUntil(value) >= deadline) urgent.push(value);
  urgent.sort((a, b) => (deadlines[a] as number) - (deadlines[b] as number));
  const mayBeRemoved = spans.mayBeRemoved.slice();
  for (const [at, value] of urgent.entries()) {
    const invoked = spans.unknownRemovals[at] ?? NEVER;
    if (invoked > (deadlines[value] as number)) return { spans, conflict: deadlines[value] as number };
    mayBeRemoved[value] = Math.min(invoked, mayBeRemoved[value] as number);
  }
  return { spans: { ...spans, mayBeRemoved }, conflict: -1 };
}

/** Value → the completion before which it was certainly removed, or `NEVER`. */
function deadlinesIn(cut: CollectionCut, order: CollectionOrder): Int32Array {
  const { spans, end } = cut;
  const { insertInvoked, removeInvoked, emptyInvoked, emptyCompleted } = spans;
  const count = insertInvoked.length;
  const deadlines = new Int32Array(count).fill(NEVER);
  // A removal found the collection empty after the value was inserted.
  const emptied = new SuffixLeast(end);
  for (const [at, invoked] of emptyInvoked.entries()) {
    if ((emptyCompleted[at] as number) < end) emptied.add(invoked, emptyCompleted[at] as number);
  }
  if (order === 'fifo') {
    // A value that was inserted later has left the queue.
    for (let other = 0; other < count; other++) {
      if (cut.removed(other) !== NEVER && (insertInvoked[other] as number) < end)
        emptied.add(insertInvoked[other] as number, cut.removed(other));
    }
  }
  for (let value = 0; value < count; value++) {
    if (cut.inserted(value) !== NEVER) deadlines[value] = emptied.leastAfter(cut.inserted(value));
  }
  if (order !== 'lifo') return deadlines;
  // A value that lay below this one has left the stack. Visits the values in the order of their positions.
  const insertedAt = new Int32Array(end).fill(-1);
  const invokedAt = new Int32Array(end).fill(-1);
  for (let value = 0; value < count; value++) {
    if (cut.inserted(value) === NEVER) continue;
    insertedAt[cut.inserted(value)] = value;
    invokedAt[insertInvoked[value] as number] = value;
  }
  const below = new SuffixLeast(end);
  for (let position = 0; position < end; position++) {
    const lower = insertedAt[position] as number;
    if (lower !== -1 && cut.removed(lower) !== NEVER) below.add(removeInvoked[lower] as number, cut.removed(lower));
    const value = invokedAt[position] as number;
    if (value !== -1) deadlines[value] = Math.min(deadlines[value] as number, below.leastAfter(cut.inserted(value)));
  }
  return deadlines;
}
