/** The stand-ins of a run, as the rest of the harness sees them. */

import type { StandInCall } from '../evidence/stand-ins.ts';

export type { StandInCall };

export interface StandIns {
  readonly names: readonly string[];
  /** In the order of their responses, and added before the response is sent. It only grows. */
  readonly calls: readonly StandInCall[];
  /** The calls that no restore has undone. An equal PUT is no new effect only if it is among these. */
  readonly keptCalls: readonly StandInCall[];
  /** When the inbox was read, on the clock of the calls. */
  readonly inboxReads?: readonly number[];
  /**
   * Saves the idempotency keys and `keptCalls`. The returned function restores them, any number of times. They belong
   * to the state of the stores: after a counter is set back, the application uses its keys again, for new effects.
   */
  save(): () => void;
  /**
   * Declines the next attempt to take money, as the provider declines a card. The returned function disarms that, and
   * says whether an attempt was declined. Absent: no stand-in takes money.
   */
  readonly declineNext?: () => () => boolean;
  /** Handlers that still run, and webhooks that have no 2xx yet. `undefined`: there are none. */
  pendingWork(): string | undefined;
  /**
   * Mistakes in the user's set-up: a handler that threw or hung, a request without a route. The system may have gone
   * wrong because of them, so a failed check is no violation then. It only grows.
   */
  readonly mistakes: readonly string[];
}
