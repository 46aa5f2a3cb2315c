import type { ErrorCode } from '../../../core/history/index.ts';

/** Thrown by the code that reads a response if the response says that the target refused the operation. */
export class Refusal extends Error {
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    // A store may refuse thousands of operations a second, and no one looks for a bug in the code that says so.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
    this.code = code;
  }
}

/**
 * What a target's own operation throws if the system certainly did nothing of it. Another code than `refused` says more
 * about the reason.
 */
export function refused(message: string, code: ErrorCode = 'refused'): Refusal {
  return new Refusal(code, message);
}
