/**
 * GraphQL reports with the same status 200 that a card was declined and that a database is gone. A journey must get the
 * first as a response, and end at the second. Only a run without faults tells them apart: what it gets is expected.
 */
import { errorsResult } from '../../../../core/evidence/steps.ts';
import type { Attempted } from '../messages.ts';

export class ExpectedErrors {
  /** By journey, step and error. */
  readonly #known = new Set<string>();

  /** `step` has the name of its journey. Takes how a step has ended after all its retries, so nothing that passes. */
  learn(step: string, { graphqlError }: Attempted): void {
    if (graphqlError !== undefined) this.#known.add(`${step}\n${graphqlError}`);
  }

  /** Returns the attempt as the journey is to see it. */
  judge<Ended extends Attempted>(step: string, attempted: Ended): Ended {
    if (attempted.graphqlError === undefined || !this.#known.has(`${step}\n${attempted.graphqlError}`))
      return attempted;
    return { ...attempted, outcome: 'ok', error: undefined, result: errorsResult };
  }
}
