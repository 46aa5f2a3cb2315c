/**
 * The story of a run, which the terminal, the report, the page of runs and CI all tell in the same words:
 * `tellRun(input, rules)`.
 */
export { type Blame, blameFor, faultName, stormName } from './moment.ts';
export type { Rule, Rules } from './rules.ts';
export { type RunStory, tellRun, unservedBeforeFaults } from './run-story.ts';
export type { ViolationGroup } from './violations.ts';
