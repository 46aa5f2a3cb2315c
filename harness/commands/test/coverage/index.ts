/** Which faults the nemeses and flags of a run ask for, and what became of each. */
export { anywhere, type Entry, isStep, omitted, questionsIn, type Step } from './entry.ts';
export { isChosen, narrowed } from './narrow.ts';
export { type Plan, planOf } from './plan.ts';
export { type Made, storeCoverage } from './store.ts';
export { planInWords } from './words.ts';
