/** The reports of `harness explore`. Each reporter asks `explorationIn(input)` first. */
export { whenOf } from './endings.ts';
export { conclusionLines, endingText, explorationParagraphs, plainStyle } from './text.ts';
export { type ExplorationView, explorationIn } from './view.ts';
