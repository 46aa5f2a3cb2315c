/** The sight test: would the oracle notice if a write of a fault-free run were lost, or made twice? */

export { type Invalidation, invalidationsIn, keysThatStay } from './invalidations.ts';
export { type Sight, testSight } from './sight.ts';
export type { Look } from './writes.ts';
