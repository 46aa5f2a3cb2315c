/** What a customer was told, as the judge reads it. */
import type { Gist } from './traffic.ts';

/** What the customer was told at one step of a journey. */
export interface StepOutcome {
  readonly name: string;
  readonly outcome: 'ok' | 'refused' | 'no answer';
  /** Of the last response, if there was one. */
  readonly status?: number;
  /** Of an operation of GraphQL: the `__typename` of each root field, or else the names of its fields. */
  readonly result?: string;
  readonly attempts: number;
  /** Who took it, in `t.race`. */
  readonly actor?: string;
}

/** `said`: what the response says of the outcome beside its status, such as `state=paid`. */
export type ToldStep = StepOutcome & {
  readonly said?: string;
  readonly gist?: Gist;
  /** It is of a command that may be a whole suite, so what follows may be the next test. */
  readonly mayEndTest?: true;
  /** It got no answer, and its test also passes without one. Any other `outcome` is only the usual one. */
  readonly isAbandoned?: true;
};

/** The `result` of a step that has got such errors. */
export const errorsResult = 'errors';

/** Does a step of this name only read? Any GET or HEAD does, and a query of GraphQL. */
export const isRead = (step: string): boolean => /^(?:GET|HEAD) |^query [\w…]+(?:,|$)/.test(step);

/** What keeps a system from being quiet. */
export interface Busy {
  /**
   * `maybe-background`: what keeps coming succeeds and is no customer's, so it may be a heartbeat that is too rare to
   * have been learned. `node-down`: a node was not ready in time, which a slow machine can cause too.
   */
  readonly kind: 'work' | 'maybe-background' | 'node-down';
  /** Completes "the system never became quiet: …". */
  readonly text: string;
}
