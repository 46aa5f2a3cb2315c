import { type GivenUp, GivingUp } from '../giving-up.ts';
import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

/** The usual attempt: failures are aimed at requests of the journey. A customer without faults has none. */
export const aimed: AttemptKind = {
  isFor: () => true,
  async visit(context, attempt, ageing, held) {
    const [{ instance }, { learned, trial, retries, hasMissedCompensation }] = [context, attempt];
    const [first] = trial?.planned ?? [];
    const givingUp = first?.kind.endsWithRetries && new GivingUp(context, attempt, held, first);
    const givenUp: GivenUp = {};
    const injected = await visitUnderFailures(instance, learned, trial?.planned ?? [], retries, {
      outlast: givingUp && (async (...given) => void Object.assign(givenUp, await givingUp.outlast(...given))),
      age: ageing.ofNewRows,
      waitMs: hasMissedCompensation ? instance.system.settler.horizonMs : 0,
    });
    return { ...injected, ...givenUp };
  },
  isTriedAgain: true,
  armsFaults: true,
};
