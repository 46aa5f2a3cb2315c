/** Why the proxy could find no more requests on a connection. */
export type Darkness = 'tls' | 'compression' | 'unknown';

/**
 * One connection through a proxy, whatever was spoken on it. Each is a line of `connections.jsonl`. Times are those of
 * the history.
 */
export interface ConnectionRecord {
  /** `from->to`, for example `order-1->database-1`. */
  readonly edge: string;
  /** The port of the callee. */
  readonly port: number;
  /** The `connection` of its requests. */
  readonly connection?: number;
  /** What was declared or recognised; `tcp` if neither. */
  readonly protocol: string;
  /** Some of its bytes passed unread, for this reason. */
  readonly dark?: Darkness;
  /** Why the proxy's own TLS failed, for example `with the caller: tlsv1 alert unknown ca`. */
  readonly tlsProblem?: string;
  readonly openedAt: number;
  readonly closedAt: number;
  /** What the caller sent, and what it got. */
  readonly requestBytes: number;
  readonly responseBytes: number;
  /** How it ended for the caller. */
  readonly ended: 'closed' | 'reset';
  /** What faults did to it, for example `delayed` or `cut`. */
  readonly faults: readonly string[];
}
