/**
 * The leases of real queues last minutes or hours, so a pause doesn't wait for them. They are found from the traffic:
 *
 * 1. `node-writes.ts` remembers what each worker has written last.
 * 2. `find.ts` looks for the `stamps.ts` that the paused node's claim, locks and heartbeats have set.
 * 3. `watch.ts` ages them, and `holder.ts` says what has held the job. `outside.ts` ends the leases of brokers and
 *    of sessions.
 * 4. `aftermath.ts` compares the stores before and after the writes of the woken node.
 */
export { leasesIn } from './claimed.ts';
export { stampOfKey, stampsIn } from './stamps.ts';
export { StoreLeases } from './store-leases.ts';
export type { AfterTakeover } from './watch.ts';
