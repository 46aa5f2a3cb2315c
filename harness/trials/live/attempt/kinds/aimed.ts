import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

/** The usual attempt: failures are aimed at requests of the journey. A customer without faults has none. */
export const aimed: AttemptKind = {
  isFor: () => true,
  visit: ({ instance }, { learned, trial, retries, hasMissedCompensation }, ageing) =>
    visitUnderFailures(instance, learned, trial?.planned ?? [], retries, {
      age: ageing.ofNewRows,
      waitMs: hasMissedCompensation ? instance.system.settler.horizonMs : 0,
    }),
  isTriedAgain: true,
  armsFaults: true,
};
