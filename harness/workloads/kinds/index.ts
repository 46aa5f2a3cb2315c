/** Workloads: the operations that clients perform in a run. Each workload has its own file or folder. */
export type { RegistersOptions } from './registers.ts';
export { untilDone } from './until-done.ts';
export {
  type ArrivalKind,
  type Load,
  type LoadOptions,
  limitedTo,
  missingIn,
  type Workload,
  type WorkloadDefaults,
} from './workload.ts';
