/**
 * The steps whose responses a passing test doesn't wait for, as when it clicks a button and leaves the page. Whether
 * such a response arrives in time is chance. So the step keeps its usual outcome, and is marked `isAbandoned`, which
 * tells the oracle that nothing was promised (see `oracle/abandoned.ts`).
 */

import { withoutCodes } from '../../../checkers/effects/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { type SeenStep, type Sent, toldBy } from './steps.ts';

/** Whose requests a run may abandon. Any other program than a browser may just have timed out on a cold server. */
export type Abandoner = 'browser' | 'any';

type Answer = Pick<SeenStep, 'outcome' | 'status' | 'result'>;

function keyOf(step: SeenStep, steps: readonly SeenStep[]): string {
  const name = withoutCodes(step.name);
  return `${name} ${steps.filter((one) => withoutCodes(one.name) === name).indexOf(step)}`;
}

/** The request of this step, if its caller has hung up and the service has not failed. */
function hungUpIn(sent: readonly Sent[], step: SeenStep): Sent | undefined {
  const request = sent.find(({ receivedAt }) => receivedAt === step.receivedAt);
  const { outcome = 'caller-closed', status = 0 } = request ?? {};
  return step.attempts === 1 && outcome === 'caller-closed' && status < 500 ? request : undefined;
}

export class Abandoned {
  /** By name and occurrence: the steps that a passing run has abandoned, and the last answer of each step. */
  readonly #names = new Map<string, string>();
  readonly #answers = new Map<string, Answer>();

  has(name: string): boolean {
    return [...this.#names.values()].includes(withoutCodes(name));
  }

  /** Takes a run that has passed without faults. */
  learn(steps: readonly SeenStep[], sent: readonly Sent[], by: Abandoner): void {
    for (const step of steps) {
      const { name, outcome, status, result } = step;
      const request = hungUpIn(sent, step);
      if (outcome !== 'no answer') this.#answers.set(keyOf(step, steps), { outcome, ...defined({ status, result }) });
      else if (request && (by === 'any' || request.loadedAs)) this.#names.set(keyOf(step, steps), withoutCodes(name));
    }
  }

  mark(steps: readonly SeenStep[], sent: readonly Sent[]): readonly SeenStep[] {
    return steps.map((step) => {
      if (step.outcome !== 'no answer' || !this.#names.has(keyOf(step, steps))) return step;
      const request = hungUpIn(sent, step);
      if (request === undefined) return { ...step, isAbandoned: true };
      const late = toldBy({ outcome: 'completed', ...defined({ status: request.status }) });
      const usual = late.outcome === 'ok' ? this.#answers.get(keyOf(step, steps)) : undefined;
      return { ...step, ...(usual ?? late), isAbandoned: true };
    });
  }
}
