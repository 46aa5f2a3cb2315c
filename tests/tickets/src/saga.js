// charging -> issuing -> confirmed
//    |           |           | the customer cancels
// declined       +------> voiding -> refunding -> refunded
//
// A booking never returns to an earlier status, and every step is safe to repeat. So it does no harm if a lease
// runs out while its holder is still at work.
import { pool, transaction } from './db.js';
import { mistake } from './mistake.js';
import { bodyOf, pay, venue } from './providers.js';

export const LEASE = '1500 milliseconds';
const MAX_ISSUE_ATTEMPTS = 3;

export const backoff = (attempts) => `${Math.min(attempts * 200, 600)} milliseconds`;

export function recordHistory(db, id, from, to) {
  return db.query('insert into booking_history (booking_id, from_status, to_status) values ($1, $2, $3)', [
    id,
    from,
    to,
  ]);
}

/** Returns the changed booking, or nothing if somebody else has moved it on already. */
export async function setStatus(db, booking, status, fields = {}) {
  const assignments = Object.keys(fields).map((column, index) => `, ${column} = $${index + 5}`);
  const { rows } = await db.query(
    `update bookings set status = $3, run_at = case when $4 then now() end, attempts = 0, last_error = null,
       version = version + 1, updated_at = now() ${assignments.join('')}
     where id = $1 and status = $2 returning *`,
    [booking.id, booking.status, status, status in steps, ...Object.values(fields)],
  );
  if (rows[0]) await recordHistory(db, booking.id, booking.status, status);
  return rows[0];
}

function queueMail(db, booking, template) {
  const { id, customer, event_id, seats, barcodes, total_cents, refunded_cents } = booking;
  const details = booking.status === 'confirmed' ? { barcodes, total_cents } : { refunded_cents };
  return db.query('insert into outbox (booking_id, recipient, template, data) values ($1, $2, $3, $4)', [
    id,
    customer,
    template,
    { booking: id, event: event_id, seats, ...details },
  ]);
}

/** Commits the outcome of a step with all that follows from it, so that a crash can't separate them. */
async function finish(booking, { status, fields, releaseSeats, template }) {
  const changed = await transaction(async (db) => {
    const next = await setStatus(db, booking, status, fields);
    if (next && releaseSeats) {
      await db.query('update events set seats_left = seats_left + $2 where id = $1', [next.event_id, next.seats]);
    }
    if (next && template && !mistake('mail_queued_after_commit')) await queueMail(db, next, template);
    return next;
  });
  if (changed && template && mistake('mail_queued_after_commit')) await queueMail(pool, changed, template);
  return changed;
}

const steps = {
  // Only the provider can say that a charge has failed, so this step is repeated until it gives a clear answer.
  async charging({ id, customer, card_token, total_cents, attempts }) {
    const declined = { status: 'declined', releaseSeats: true, template: 'payment_declined' };
    const key = mistake('charge_key_per_attempt') ? `charge-${id}-${attempts}` : `charge-${id}`;
    let reply;
    try {
      reply = await pay('/charges', key, { reference: id, customer, card: card_token, amount: total_cents });
    } catch (error) {
      if (mistake('no_answer_means_declined')) return declined;
      throw error;
    }
    if (reply.status === 402) return declined;
    return { status: 'issuing', fields: { charge_id: bodyOf(reply).id } };
  },

  async issuing({ id, customer, event_id, seats, attempts }) {
    try {
      const reply = await venue('/orders', `issue-${id}`, { reference: id, holder: customer, event: event_id, seats });
      const { barcodes } = mistake('venue_status_ignored') ? reply.body : bodyOf(reply);
      return { status: 'confirmed', fields: { barcodes }, template: 'tickets' };
    } catch (error) {
      if (attempts < MAX_ISSUE_ATTEMPTS) throw error;
      // One of the attempts may have issued tickets, so the way to a refund leads through voiding.
      return { status: 'voiding', fields: { cancel_reason: 'venue_unavailable' } };
    }
  },

  // The venue also voids a reference that it hasn't seen, and refuses an order for it that arrives late.
  async voiding({ id }) {
    try {
      bodyOf(await venue('/voids', `void-${id}`, { reference: id }));
    } catch (error) {
      if (!mistake('void_is_best_effort')) throw error;
      console.warn(`booking ${id}: could not void the tickets: ${error.message}`);
    }
    return { status: 'refunding', releaseSeats: true };
  },

  async refunding({ id, charge_id, total_cents, fee_cents, cancel_reason }) {
    const requested = cancel_reason === 'customer_request';
    // The booking fee is kept only if the customer had tickets and gave them back.
    const amount = requested || mistake('compensation_keeps_fee') ? total_cents - fee_cents : total_cents;
    const reply = await pay('/refunds', `refund-${id}`, { reference: id, charge: charge_id, amount });
    const alreadyRefunded = mistake('refund_4xx_means_done') && reply.status >= 400 && reply.status < 500;
    const fields = { refund_id: alreadyRefunded ? null : bodyOf(reply).id, refunded_cents: amount };
    return { status: 'refunded', fields, template: requested ? 'cancelled' : 'booking_failed' };
  },
};

/** Takes the next step of a leased booking, or schedules another attempt. Returns the booking as last seen. */
export async function advance(booking) {
  try {
    return (await finish(booking, await steps[booking.status](booking))) ?? booking;
  } catch (error) {
    console.warn(`booking ${booking.id}: ${booking.status}, attempt ${booking.attempts}: ${error.message}`);
    await pool
      .query('update bookings set run_at = now() + $3::interval, last_error = $4 where id = $1 and status = $2', [
        booking.id,
        booking.status,
        backoff(booking.attempts),
        error.message,
      ])
      .catch(() => {}); // The end of the lease brings the booking back too, only later.
    return booking;
  }
}
