/** Monitors: they decide collections of distinct values in O(n log n) or less, using only the positions of events. */
import type { CollectionOrder } from '../../../models/index.ts';
import { bagConflictBefore } from './bag.ts';
import type { CollectionSpans } from './collection-spans.ts';
import { fifoConflictBefore } from './fifo.ts';
import { lifoConflictBefore } from './lifo.ts';

/** Each monitor judges the events before position `end` (see `ConflictBefore`). */
export const collectionMonitors: Readonly<Record<CollectionOrder, (spans: CollectionSpans, end: number) => number>> = {
  fifo: fifoConflictBefore,
  lifo: lifoConflictBefore,
  any: bagConflictBefore,
};

export { type CellCalls, cellCalls, elementCalls } from './cell-calls.ts';
export { canChooseRemovals } from './chosen-removals.ts';
export { type CollectionSpans, collectionSpans, withEveryUnknownRemoval } from './collection-spans.ts';
export { firstConflict, lastCompletion } from './first-conflict.ts';
export { growingConflict } from './growing.ts';
export { growingCalls } from './growing-calls.ts';
export { IntervalBounds } from './interval-bounds.ts';
export { wrongTotal } from './totals.ts';
export { takeValues } from './unknown-removals.ts';
