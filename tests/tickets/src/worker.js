import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { pool } from './db.js';
import { mistake } from './mistake.js';
import { bodyOf, mail } from './providers.js';
import { advance, backoff, LEASE } from './saga.js';

const POLL_MS = 250;
const HEARTBEAT_MS = 5000;
const BATCH = 25;

async function advanceBookings() {
  const { rows } = await pool.query(
    `update bookings set run_at = now() + $1::interval, attempts = attempts + 1
     where id in (select id from bookings where run_at <= now() order by run_at limit $2 for update skip locked)
     returning *`,
    [mistake('claim_never_expires') ? null : LEASE, BATCH],
  );
  await Promise.all(rows.map(advance));
}

async function send({ id, booking_id, recipient, template, data, attempts }) {
  try {
    bodyOf(await mail('/messages', `${template}-${booking_id}`, { to: recipient, template, data }));
    await pool.query('update outbox set sent_at = now() where id = $1 and sent_at is null', [id]);
  } catch (error) {
    console.warn(`mail ${id}, attempt ${attempts}: ${error.message}`);
    await pool.query('update outbox set run_at = now() + $2::interval where id = $1', [id, backoff(attempts)]);
  }
}

// A booking's mails go out in order, so that tickets never arrive after the notice that they are cancelled.
async function sendMails() {
  const { rows } = await pool.query(
    `update outbox set run_at = now() + $1::interval, attempts = attempts + 1
     where id in (
       select id from outbox due where sent_at is null and run_at <= now()
         and not exists (select from outbox where booking_id = due.booking_id and id < due.id and sent_at is null)
       order by id limit $2 for update skip locked)
     returning *`,
    [LEASE, BATCH],
  );
  await Promise.all(rows.map(send));
}

async function heartbeat() {
  await pool.query(
    'insert into worker_heartbeats values ($1, now()) on conflict (name) do update set seen_at = now()',
    [hostname()],
  );
}

async function repeat(task, pauseMs) {
  for (;;) {
    await task().catch((error) => console.warn(`${task.name}: ${error.message}`));
    await sleep(pauseMs);
  }
}

await Promise.all([repeat(advanceBookings, POLL_MS), repeat(sendMails, POLL_MS), repeat(heartbeat, HEARTBEAT_MS)]);
