/**
 * What one customer does and leaves without faults. Each folder imports only those before it:
 *
 * 1. `effects/`: from the changes of stores and the calls of stand-ins to masked effects.
 * 2. `invariants/`: the user's own laws, in SQL.
 * 3. `sight/`: whether the judge would notice if a write were lost, or made twice.
 * 4. `lines/`: the line of code that sends each seam.
 * 5. `instance/`: one copy of the system, its stores, and whose each change of them is.
 * 6. `baseline/`: the runs without faults.
 * 7. `leases/`: what holds a paused node's job, and how to end that.
 */
export * from './baseline/index.ts';
export * from './effects/index.ts';
export * from './instance/index.ts';
export * from './invariants/index.ts';
export * from './leases/index.ts';
export * from './lines/index.ts';
export * from './sight/index.ts';
