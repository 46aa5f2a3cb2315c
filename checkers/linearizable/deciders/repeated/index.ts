/** Searches for queues and bags in which a value can be inserted several times. */
export { bagExplained } from './bag.ts';
export { miscount } from './bag-counts.ts';
export { type CollectionCalls, collectionCalls } from './collection-calls.ts';
export { firstUnexplained } from './first-unexplained.ts';
export { queueExplained } from './queue.ts';
