/** From the changes of stores and the calls of stand-ins to effects that are equal in all fault-free runs. */

export { brokerReader } from './brokers.ts';
export {
  ChangesSince,
  changesBetween,
  leavesOf,
  tableOfCall,
  tableOfEffect,
  tablesOfCalls,
  withNames,
  withNamesOfIds,
} from './changes.ts';
export { Masks } from './masks.ts';
export type { NodeIdentities } from './node-names.ts';
export { differenceOf } from './numbers.ts';
export { providerReader } from './providers.ts';
export { retryMarksIn } from './retry-marks.ts';
