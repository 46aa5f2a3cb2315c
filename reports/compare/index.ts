/**
 * Compares runs: call `compareRun` for each, then `comparisonText` for the terminal or `comparisonHtml` for a browser.
 */
import { loadReportClient } from '../html/client.ts';
import type { ComparisonPage } from './page.ts';

export { type ComparedRun, compareRun, type Figure } from './figures.ts';
export type { ComparisonPage } from './page.ts';
export { comparisonText } from './table.ts';

/** Loads the chart library when it is called, not earlier, because that takes a second. */
export async function comparisonHtml(page: ComparisonPage): Promise<string> {
  const { comparisonPage } = await import('./page.ts');
  return comparisonPage(page, await loadReportClient());
}
