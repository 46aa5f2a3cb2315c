/** One instance of the system under exploration: its nodes, its stores, and whose each change of them is. */

export { handlingOf, mendPools } from './attached.ts';
export { ChangeLog, type LateChange } from './change-log.ts';
export { connect, deploySystem } from './deployed.ts';
export { Halt, isUnrepeatable, Unrepeatable, Withdrawal, withoutReset } from './halt.ts';
export { anyJourneyId, carriesId, columnOf, IdleChanges, rowOf } from './idle-changes.ts';
export { type Crash, Instance } from './instance.ts';
export { isPossibleAt, killedBy, noticesOnForeignStores, precautionsFor } from './precautions.ts';
export type { NodeEnd, RunningSystem } from './running-system.ts';
export { fieldsIn, valuesSentIn } from './sent-values.ts';
