/** Journeys that a workload makes of its own operations, for `harness explore` on a target that exports none. */
import type { OperationTemplate } from '../generator/index.ts';

export interface ScriptStep extends OperationTemplate {
  /** It is safe to send again. */
  readonly mayRepeat: boolean;
  /** It only prepares: it gets no failures, and the next step waits until the system is quiet. */
  readonly isSpared?: true;
}

/** `id` is new each time. `perform` resolves with the result of the step, or with `undefined` if it was not ok. */
export type Script = (id: string, perform: (step: ScriptStep) => Promise<unknown>) => Promise<unknown>;

export interface Scripts {
  /** Those whose violations count. They must need neither load nor time windows. */
  readonly checkers: readonly string[];
  /** By name. `functions`: the operations that the target performs. */
  of(target: object, functions: readonly string[]): Readonly<Record<string, Script>>;
  /** What a result says of its outcome, and the id that the system gave to it. */
  describe(result: unknown): { readonly said: string; readonly id: string };
}
