/**
 * Findings in reports. A reporter asks `explorationIn` for those of `harness explore`, and `loadViewIn` for a load's.
 */
export { whenOf } from './endings.ts';
export { findingsFile } from './findings-file.ts';
export { learnedIn } from './learned.ts';
export { learnedLines } from './learned-text.ts';
export {
  conclusionLines,
  endingText,
  explorationParagraphs,
  findingText,
  headlineLines,
  loadParagraphs,
  plainStyle,
  recheckLines,
} from './text.ts';
export { besideFindings, type LoadView, loadViewIn, totalsOf } from './under-load.ts';
export { type ExplorationView, explorationIn } from './view.ts';
