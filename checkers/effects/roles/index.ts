/**
 * What each table and column is to a customer. This is all that the judge knows of names. The user sees these roles,
 * and can correct one in the accept file.
 */

export { countsTries, holdsRetries, reportsDelay, reportsFailure, reportsSuccess } from '../policy/index.ts';
export { isLog, isLogOfDeliveries, suspectsIn } from './bookkeeping.ts';
export { classify, type WithRoles } from './classify.ts';
export { belongsToOne, hasColumn, isOutcome, isRemark, placeInBrief, roleOfColumn } from './columns.ts';
export { type Lock, locksIn } from './locks.ts';
export {
  hasRole,
  holdsMoney,
  isFinished,
  isInOutbox,
  isMoney,
  isPendingJob,
  matters,
  mayBeOfMoney,
  mayRepay,
  mayStillRun,
  mayTakeMoney,
  roleOf,
  saysDeclined,
  stateOf,
} from './rows.ts';
export { countersIn, leasesAmong } from './traces.ts';
