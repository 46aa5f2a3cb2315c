/**
 * The story of a violation: everything that belongs to one journey or order, as a sequence diagram.
 * `storyText(await readStory(sources, subject))`.
 */
export { type Featured, featuredIn } from './of-run.ts';
export { readStory } from './read.ts';
export { featuredLines, storyText } from './text.ts';
