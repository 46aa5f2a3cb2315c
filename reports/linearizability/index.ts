/**
 * Explains a linearizability violation with a picture.
 * `checkPage({ …, story: tellStory(contradiction, operations) }, style)` makes a whole page; `figure.ts` has parts of
 * one.
 */

export { type CheckPage, checkPage } from './page.ts';
export { type Contradiction, type Story, type StoryCall, type StoryOptions, tellStory } from './story.ts';
export { doubts, impossibleCall, instantText, notes, reason, type Step, steps } from './words.ts';
