/**
 * Reads metrics from the nodes during a run. These metrics, the seam signals, show how well the nodes work together.
 */
export { type ScraperOptions, startScraping } from './scraper.ts';
export type { SeamSignal } from './seam-signals.ts';
