/**
 * The environment of a run failed: for example, a port is taken or a node never became healthy. This is neither a
 * violation nor a bug in the harness, so the command shows no stack trace.
 */
export type InfrastructureFailure = 'deploy' | 'leftovers' | 'machine';

export class InfrastructureError extends Error {
  override readonly name = 'InfrastructureError';
  /** Decides the exit code: a key of the table in `harness/config/exit-codes.ts`. */
  readonly failure: InfrastructureFailure;
  /** What the user can do next. */
  readonly advice: string | undefined;

  constructor(failure: InfrastructureFailure, message: string, advice?: string, options?: ErrorOptions) {
    super(message, options);
    this.failure = failure;
    this.advice = advice;
  }
}
