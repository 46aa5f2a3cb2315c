/** What an earlier run still says after a fix, or after a change of the accept file. */

export { reasonsToRunAgain, whyOutdated } from './outdated.ts';
export { type Recheck, resultsOfRecheck, verdictOfRecheck, widening } from './recheck.ts';
