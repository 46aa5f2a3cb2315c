/**
 * One plan in several runs. A *part* is a lane, a shard, or a run that another continues. Each is a whole run with a
 * directory of its own.
 *
 * - `share.ts`: what a run knows of the other parts while it is under way. `resumed.ts` reads an earlier one, and
 *   `storm-lanes.ts` says which lanes make storms.
 * - `part.ts` reads a finished part, and `join.ts` makes one verdict of all. `figures.ts` counts over all, and
 *   `lanes.ts` and `shards.ts` say when.
 */
export { mergeShards } from './shards.ts';
export { Share, type Wishes } from './share.ts';
export { stormLanesFor } from './storm-lanes.ts';
