/** The stand-ins of a run, as the rest of the harness sees them. */

/** One request to a stand-in, whole. Each is a line of `stand-ins.jsonl`. */
export interface StandInCall {
  /** The outside name, such as `pay.example`. Links and traffic records call the stand-in so too. */
  readonly standIn: string;
  readonly method: string;
  /** With the query. */
  readonly path: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** The `id` that the handler got. */
  readonly id: string;
  readonly status: number;
  readonly responseBody: string;
  /** It is no GET or HEAD, and its handler ran and answered 2xx. */
  readonly isEffect: boolean;
  /** It carried what looks like an idempotency key in this header, but the stand-in has no `idempotency`. */
  readonly ignoredKeyHeader?: string;
  /** When it arrived, in nanoseconds since the run began. */
  readonly at: number;
}

export interface StandIns {
  readonly names: readonly string[];
  /** In the order of their responses, and added before the response is sent. It only grows. */
  readonly calls: readonly StandInCall[];
  /** Handlers that still run, and webhooks that have no 2xx yet. `undefined`: there are none. */
  pendingWork(): string | undefined;
  /**
   * Mistakes in the user's set-up: a handler that threw or hung, a request without a route. The system may have gone
   * wrong because of them, so a failed check is no violation then. It only grows.
   */
  readonly mistakes: readonly string[];
}
