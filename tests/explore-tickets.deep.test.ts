/**
 * A ticket service with ordinary bookkeeping, a saga and twelve mistakes. A model wrote it without a look at the
 * explorer. To save time, each mistake gets only the trials around its trigger.
 */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { breaksPromise } from '../core/evidence/exploration.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'tickets/target.ts');

describe.runIf(hasOwnNetworksAnd('psql'))('the ticket service', () => {
  it.each([
    ['charge_key_per_attempt', 'book: lost-response api>pay.example', 'invalid'],
    ['no_answer_means_declined', 'book: lost-response api>pay.example', 'invalid'],
    ['replay_takes_seats', 'book: lost-response client>api', 'invalid'],
    ['venue_status_ignored', 'book: error worker>venue.example', 'invalid'],
    ['claim_never_expires', 'book: kill-caller worker>venue', 'invalid'],
    ['mail_queued_after_commit', 'book: *worker>db INSERT outbox', 'invalid'],
    ['webhook_not_deduplicated', 'book: *pay.example>api', 'invalid'],
    ['webhook_acknowledged_early', 'book: lost-request api>db', 'invalid'],
    ['void_is_best_effort', 'cancel: error*>venue.example', 'invalid'],
    ['refund_4xx_means_done', 'cancel: error-429 worker>pay.example', 'invalid'],
    // Only a person knows how much a refund should be, and what `status=confirmed` tells a customer who cancels.
    ['compensation_keeps_fee', 'book: link-down worker>venue.example', 'unknown'],
    ['cancel_key_stored_first', 'cancel: lost-request api>db COMMIT(UPDATE bookings', 'unknown'],
  ])('with %s, after %s, is %s', async (mistake, only, expected) => {
    const { verdict, summary, endings } = await explored({
      target,
      targetOption: `MISTAKE=${mistake}`,
      only,
      failFast: true,
    });
    expect([verdict, endings.length > 0], summary).toEqual([expected, true]);
  });

  it('is only to review when it compensates', async () => {
    const { verdict, summary, endings } = await explored({ target, only: 'book: *>venue.example' });
    expect([verdict, endings.length > 0, endings.some(breaksPromise)], summary).toEqual(['unknown', true, false]);
  });
});
