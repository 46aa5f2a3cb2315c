/**
 * Writes reports about a finished run from its verdict, summary and evidence:
 * `runReporters(reporters, ['list', 'html'], input, out)`.
 */
export { type ComparedRun, compareRun, comparisonHtml, comparisonText, type Figure } from './compare/index.ts';
export { endingText, explorationIn, learnedIn, learnedLines, plainStyle } from './exploration/index.ts';
export { loadReportClient } from './html/client.ts';
export { type IsolationStory, isolationPart } from './isolation/index.ts';
export {
  type CheckPage,
  checkPage,
  doubts,
  impossibleCall,
  instantText,
  notes,
  reason,
  type Story,
  type StoryCall,
  steps,
  tellStory,
} from './linearizability/index.ts';
export { type ReporterFailure, reportAborted, runReporters } from './run-reporters.ts';
export { readStory, storyText } from './sequence/index.ts';
export type { Rules } from './story/index.ts';
export { painter, verdictMark, verdictTone, wantsColour } from './text/colour.ts';
export { escapeLine, escapeOutput } from './text/escape.ts';
export {
  formatCount,
  formatCounts,
  formatDuration,
  formatRate,
  formatShare,
  plural,
  upperFirst,
} from './text/format.ts';
export { brokenLines } from './text/wrap.ts';
export type {
  AbortedRun,
  OutcomeCounts,
  Reporter,
  ReporterEntry,
  ReportInput,
  ReportOutput,
  RunSummary,
} from './types.ts';
