/** The tasks of `harness test` that have many customers at once. `verdict/crowds.ts` says when each is due. */
export { checkAsBefore } from './as-before.ts';
export { screen } from './groups.ts';
export { cameAgain, noFaultOf, recordHarm, unplaced } from './harms.ts';
export { outlastTrials, tryLoad } from './loads.ts';
export { rehearseAndPlan } from './rehearsal.ts';
export { recordUnrepeated, repeatCrowd } from './repeat.ts';
