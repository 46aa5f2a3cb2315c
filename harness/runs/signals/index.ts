/**
 * Reads metrics from the nodes during a run. These metrics, the seam signals, show how well the nodes work together.
 */

export type { SeamSignal } from '../../../core/contracts/seam-signals.ts';
export { type ScraperOptions, startScraping } from './scraper.ts';
