/**
 * GraphQL reports with the same status 200 that a card was declined and that a database is gone. A journey must get the
 * first as a response, and end at the second. Only a run without faults tells them apart: what it gets is expected.
 */
import { masked } from '../../../proxy/index.ts';
import type { Attempted } from '../messages.ts';

/** The `result` of a step that has got such errors. */
export const errorsResult = 'errors';

export class ExpectedErrors {
  /** By journey, step and message, without the values in that. */
  readonly #known = new Set<string>();

  /** `step` has the name of its journey. Returns the attempt as the journey is to see it. */
  judge(attempted: Attempted, step: string, isFaultFree: boolean): Attempted {
    const { outcome, error, response } = attempted;
    if (outcome !== 'no answer' || error === undefined || response === undefined || response.status >= 300)
      return attempted;
    const key = `${step}\n${masked(error.message, ' ').text.replace(/\S*\d\S*/g, '')}`;
    if (isFaultFree) this.#known.add(key);
    if (!this.#known.has(key)) return attempted;
    return { outcome: 'ok', response, result: errorsResult, expectedError: error.message };
  }
}
