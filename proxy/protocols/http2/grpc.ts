/**
 * What a gRPC call does, and how it ended, as HTTP would say it. gRPC answers with 200 in any case, and tells the truth
 * in the trailers.
 */
import type { ResponseSummary } from '../../messages/index.ts';

/** `google.rpc.Code` and the HTTP status that its documentation gives for each. */
const httpStatuses = [200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401];
const unknown = 2;

/** gRPC-Web has the status in its last message, which the proxy doesn't read. */
export function isGrpc(contentType: string | undefined): boolean {
  return contentType !== undefined && /^application\/grpc(?!-web)/i.test(contentType);
}

/** `Pay` in `/shop.Payments/Pay`. */
export const methodIn = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** `text` is the value of `grpc-status`. Without a valid one, clients see the code "unknown". */
export function grpcAnswer(text: string | undefined): ResponseSummary {
  const code = text !== undefined && /^[0-9]{1,9}$/.test(text) ? Number(text) : unknown;
  const status = httpStatuses[code] ?? 500;
  return code === 0 ? { status } : { status, problem: `grpc ${code}` };
}
