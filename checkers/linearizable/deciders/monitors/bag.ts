/**
 * A monitor by bad patterns for bags (unordered queues) in which each value is inserted at most once. The rules: a
 * value is removed at most once, and not before its insertion; and a removal finds the bag empty only at a moment when
 * no value is certainly in it.
 */
import { CollectionCut, type CollectionSpans } from './collection-spans.ts';

export const bagConflictBefore = (spans: CollectionSpans, end: number): number =>
  new CollectionCut(spans, end).conflict;
