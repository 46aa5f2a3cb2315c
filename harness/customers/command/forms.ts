/** The answer to a form may greet the customer by a name that is new each time. Then only its kind is compared. */
import type { StepOutcome } from '../../../core/evidence/steps.ts';

export const kindOfForm = (result = ''): string | undefined => /^(?:page|redirect)(?= |$)/.exec(result)?.[0];

export class Forms {
  /** By name and occurrence: the answers without faults. */
  readonly #answers = new Map<string, Set<string>>();

  steady<Step extends StepOutcome>(steps: readonly Step[], isFaultFree: boolean): readonly Step[] {
    return steps.map((step, at) => {
      const { name, result = '' } = step;
      const kind = kindOfForm(result);
      if (kind === undefined) return step;
      const key = `${name} ${steps.slice(0, at).filter((one) => one.name === name).length}`;
      const answers = this.#answers.get(key) ?? new Set();
      if (isFaultFree) this.#answers.set(key, answers.add(result));
      return answers.size > 1 ? { ...step, result: kind } : step;
    });
  }
}
