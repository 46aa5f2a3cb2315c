/** One instance of the system under exploration: its nodes, its stores, and whose each change of them is. */

export { type Handling, handlingOf, mendPools } from './attached.ts';
export { awaitBacklog } from './backlog.ts';
export { ChangeLog, type LateChange } from './change-log.ts';
export { connect } from './deployed.ts';
export { Halt, isUnrepeatable, Unrepeatable, Withdrawal, withoutReset } from './halt.ts';
export { type Crash, Instance } from './instance.ts';
export { anyJourneyId, carriesId, columnOf, Noise, rowOf } from './noise.ts';
export { isPossibleAt, killedBy, noticesOnForeignStores, precautionsFor } from './precautions.ts';
export type { NodeEnd, RunningSystem } from './running-system.ts';
export { fieldsIn, valuesSentIn } from './sent-values.ts';
export { refersTo } from './serials.ts';
export { crashOf, errorIn, hasStack } from './stack.ts';
