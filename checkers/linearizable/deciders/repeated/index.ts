/** Searches for queues and bags in which a value can be inserted several times. */
export { decideBag } from './bag.ts';
export { miscount } from './bag-counts.ts';
export { bisectConflict } from './bisection.ts';
export { type CollectionCalls, collectionCalls } from './collection-calls.ts';
export { decideQueue } from './queue.ts';
