/** Names of the headers from which a proxy reads what a request means. A target may choose others. */
export const defaultHeaderNames = {
  idempotencyKey: 'idempotency-key',
  fencingToken: 'x-fencing-token',
  fenceScope: 'x-fencing-scope',
  attempt: 'x-attempt',
  round: 'x-retry-round',
} as const;

export type HeaderNames = { readonly [Name in keyof typeof defaultHeaderNames]: string };
