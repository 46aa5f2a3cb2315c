import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

/** The usual attempt: failures are aimed at requests of the journey. A customer without faults has none. */
export const aimed: AttemptKind = {
  isFor: () => true,
  visit: ({ instance }, { learned, trial, retries }, ageing) =>
    visitUnderFailures(instance, learned, trial?.planned ?? [], retries, ageing.ofNewRows),
  isTriedAgain: true,
};
