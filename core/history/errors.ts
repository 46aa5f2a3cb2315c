/**
 * All error codes of operations. `definite` means that the operation did not happen and never will, so the history can
 * record it as `fail`. After any other error, an operation that can change data is recorded as `info`.
 */

/** What an error code means. `definite`: the operation did not happen and never will. */
export interface ErrorDefinition {
  readonly definite: boolean;
  readonly description: string;
}

/** The `ErrorDefinition` of each error code. */
export const errorRegistry = {
  'invalid-request': {
    definite: true,
    description: 'The request was refused by validation (4xx) and changed nothing.',
  },
  'missing-idempotency-key': { definite: true, description: 'A request with an effect had no Idempotency-Key header.' },
  'idempotency-key-reused': { definite: true, description: 'The same idempotency key was used with another body.' },
  'idempotency-key-in-flight': {
    definite: false,
    description: 'A request with this key is in progress; its outcome is not known yet.',
  },
  'not-found': { definite: true, description: 'The object does not exist.' },
  'cas-mismatch': { definite: true, description: 'Compare-and-set found another value.' },
  'insufficient-stock': { definite: true, description: 'There was not enough stock to reserve.' },
  'payment-declined': { definite: true, description: 'The payment was declined, finally.' },
  'not-cancellable': { definite: true, description: 'The order is in a state that cannot be cancelled.' },
  'not-leader': {
    definite: true,
    description: 'The node is not the leader and could not forward the request to it; nothing was attempted.',
  },
  overloaded: { definite: true, description: 'The node was overloaded and refused the request before it began.' },
  unavailable: {
    definite: true,
    description: 'No quorum responded, or the connection was lost, before anything that could take effect was sent.',
  },
  fenced: {
    definite: false,
    description: 'A replica refused the fencing token; another leader may still complete the operation.',
  },
  indeterminate: { definite: false, description: 'A change was proposed, but its outcome is unknown.' },
  refused: { definite: true, description: 'The system refused the operation, and did nothing of it.' },
  'connection-refused': { definite: true, description: 'No connection could be made, so the request was never sent.' },
  'connection-lost': { definite: false, description: 'The connection broke after the request was sent.' },
  timeout: { definite: false, description: 'No response came before the deadline.' },
  'unexpected-response': { definite: false, description: 'The response could not be understood.' },
  'server-error': { definite: false, description: 'The node responded with an internal error (5xx).' },
  'client-failed': {
    definite: false,
    description: "The client's own program blocked its thread, or ran out of memory, before the operation completed.",
  },
  interrupted: { definite: false, description: 'The run was stopped before the operation completed.' },
} as const satisfies Record<string, ErrorDefinition>;

/** Why an operation failed, or why its outcome is unknown. */
export type ErrorCode = keyof typeof errorRegistry;

/** An unknown code counts as indefinite, because the operation may have happened. */
export function isDefinite(code: string): boolean {
  return Object.hasOwn(errorRegistry, code) && errorRegistry[code as ErrorCode].definite;
}

/** Prefix of the `type` member of RFC 9457 problem documents; the rest is the error code. */
export const problemTypePrefix = 'urn:seamproof:problem:';
