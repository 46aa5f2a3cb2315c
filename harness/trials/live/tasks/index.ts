/** Does what the log says is due, from the first trial to the last confirmation. */

export { unplaced } from './crowds/index.ts';
export { exploreLane } from './explorer.ts';
export type { ExplorerOptions, Repeat } from './lane.ts';
export { limitsOf } from './limits.ts';
export type { FailurePath, Load, Rehearsal, StormPath } from './load.ts';
export { jobTrialsOf } from './periodic.ts';
export { trialsOf } from './planner.ts';
