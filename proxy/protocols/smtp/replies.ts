/** What the code of a reply says of a mail. */
import type { ResponseSummary } from '../../messages/index.ts';

/** The server closes the connection. It may say so at any time. */
export const closing = 421;

export const answerOf = (code: number): ResponseSummary =>
  code < 300
    ? { status: 200, effect: 'applied' }
    : { status: code < 500 ? 503 : 400, problem: String(code), effect: 'none' };
