/** Lists of runs: an entry for each, the page that shows them, and the reporters that write entries. */
export { type RunEntry, runEntry, runEntrySchema } from './entry.ts';
export { filesPage, messagePage, withWayBack } from './files-page.ts';
export type { ListedRun } from './listed-run.ts';
export { runsPage } from './page.ts';
export { createSummaryReporter, summaryFile, trendFile } from './reporters.ts';
