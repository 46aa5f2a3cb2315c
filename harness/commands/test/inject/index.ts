/** The faults that come while a load runs, and aim by themselves. */

export { budgetOf } from './in-turn.ts';
export { type Learn, prepareToLearn } from './picks/index.ts';
export { type Injected, injectFaults } from './window.ts';
