/** How the work of a lane asks for attempts. */
import assert from 'node:assert';
import type { CrowdAttempt, CrowdOutcome } from './crowd/types.ts';
import type { Attempt, Outcome } from './types.ts';

/** `reset` stops the system, and the next attempt starts a new one. */
export type Action = Attempt | CrowdAttempt | 'reset';

/**
 * Work that needs attempts or resets. It can't make them itself, but yields each to the loop in `trials/explorer.ts`.
 */
export type Task<Result = void> = AsyncGenerator<Action, Result, Outcome | CrowdOutcome | undefined>;

export async function* outcomeOf(attempt: Attempt): Task<Outcome> {
  const outcome = yield attempt;
  assert(outcome !== undefined && 'visit' in outcome, 'every attempt has an outcome');
  return outcome;
}

export async function* outcomeOfCrowd(attempt: CrowdAttempt): Task<CrowdOutcome> {
  const outcome = yield attempt;
  assert(outcome !== undefined && 'crowd' in outcome, 'every crowd has an outcome');
  return outcome;
}
