import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { pool, transaction } from './db.js';
import { mistake } from './mistake.js';
import { advance, LEASE, recordHistory, setStatus } from './saga.js';

const FEE_CENTS = 300;
const MAX_SEATS = 8;
const POINTS_SIGN = { 'charge.succeeded': 1, 'refund.succeeded': -1 };

function refuse(status, message) {
  throw Object.assign(new Error(message), { status });
}

// The gateway in front of this service signs customers in, and names them in this header.
const customerOf = (request) => request.headers['x-customer-email'] ?? refuse(401, 'Please sign in.');
const readJson = async (request) => (await json(request).catch(() => null)) ?? refuse(400, 'The body must be JSON.');

function present({ id, status, event_id, seats, total_cents, refunded_cents, barcodes }) {
  const valid = status === 'confirmed' ? barcodes : [];
  return { id, status, event: event_id, seats, total_cents, refunded_cents, barcodes: valid };
}

async function findBooking(db, customer, id) {
  const { rows } = await db.query('select * from bookings where id = $1 and customer = $2', [id, customer]);
  return rows[0] ?? refuse(404, 'There is no such booking.');
}

/** Stores the request's key. If it is known, returns the booking that the first request was about. */
async function replayOf(db, request, bookingId, parameters = []) {
  const customer = customerOf(request);
  const key = request.headers['idempotency-key'] ?? refuse(400, 'The header Idempotency-Key is missing.');
  const fingerprint = JSON.stringify([request.url, ...parameters]);
  const { rowCount } = await db.query(
    `insert into idempotency_keys (customer, key, fingerprint, booking_id) values ($1, $2, $3, $4)
     on conflict do nothing`,
    [customer, key, fingerprint, bookingId],
  );
  if (rowCount) return undefined;
  const { rows } = await db.query('select * from idempotency_keys where customer = $1 and key = $2', [customer, key]);
  if (rows[0].fingerprint !== fingerprint) refuse(422, 'This key was used for another request.');
  return findBooking(db, customer, rows[0].booking_id);
}

/** Returns the price of the seats. */
async function takeSeats(db, event, seats) {
  const { rows } = await db.query(
    'update events set seats_left = seats_left - $2 where id = $1 and seats_left >= $2 returning price_cents',
    [event, seats],
  );
  return rows[0] ? rows[0].price_cents * seats : refuse(409, 'These seats are not available.');
}

async function createBooking(request) {
  const customer = customerOf(request);
  const { event, seats, card } = await readJson(request);
  if (typeof event !== 'string' || typeof card !== 'string') refuse(400, 'Give an event and a card.');
  if (!Number.isInteger(seats) || seats < 1 || seats > MAX_SEATS) refuse(400, `Book 1 to ${MAX_SEATS} seats.`);
  const id = randomUUID();
  const stored = await transaction(async (db) => {
    let price;
    if (mistake('replay_takes_seats')) price = await takeSeats(db, event, seats);
    const earlier = await replayOf(db, request, id, [event, seats, card]);
    if (earlier) return earlier;
    price ??= await takeSeats(db, event, seats);
    await db.query('insert into customers (email) values ($1) on conflict do nothing', [customer]);
    const { rows } = await db.query(
      `insert into bookings (id, customer, event_id, seats, total_cents, fee_cents, card_token, attempts, run_at)
       values ($1, $2, $3, $4, $5, $6, $7, 1, now() + $8::interval) returning *`,
      [id, customer, event, seats, price + FEE_CENTS, FEE_CENTS, card, LEASE],
    );
    await recordHistory(db, id, null, 'charging');
    return rows[0];
  });
  // The first attempt to charge is made here, so that the customer learns of a declined card at once.
  const booking = stored.id === id ? await advance(stored) : stored;
  return [booking.status === 'declined' ? 402 : 202, present(booking)];
}

async function cancelBooking(request, id) {
  const booking = await transaction(async (db) => {
    const current = await findBooking(db, customerOf(request), id);
    const earlier = await replayOf(mistake('cancel_key_stored_first') ? pool : db, request, id);
    if (earlier) return earlier;
    const changed =
      current.status === 'confirmed' &&
      (await setStatus(db, current, 'voiding', { cancel_reason: 'customer_request' }));
    return changed || refuse(409, 'Only a confirmed booking can be cancelled.');
  });
  return [202, present(booking)];
}

/** Points follow the money: one for each whole euro. The order of notifications makes no difference to the sum. */
function awardPoints({ id, type, reference, amount }) {
  return transaction(async (db) => {
    const { rowCount } = await db.query(
      'insert into payment_notifications (id, type, booking_id) values ($1, $2, $3) on conflict do nothing',
      [id, type, reference],
    );
    if (!rowCount && !mistake('webhook_not_deduplicated')) return;
    await db.query(
      `update customers set loyalty_points = loyalty_points + $2
       where email = (select customer from bookings where id = $1)`,
      [reference, (POINTS_SIGN[type] ?? 0) * Math.floor(amount / 100)],
    );
  });
}

async function receivePaymentWebhook(request) {
  if (request.headers.authorization !== `Bearer ${process.env.WEBHOOK_TOKEN}`) refuse(401, 'The token is wrong.');
  const awarded = awardPoints(await readJson(request));
  // The provider repeats a notification only until it gets 2xx.
  if (mistake('webhook_acknowledged_early')) awarded.catch((error) => console.warn(`webhook: ${error.message}`));
  else await awarded;
  return [200, { received: true }];
}

async function showAccount(request) {
  const email = customerOf(request);
  const { rows } = await pool.query('select loyalty_points from customers where email = $1', [email]);
  return [200, { email, loyalty_points: rows[0]?.loyalty_points ?? 0 }];
}

async function route(request) {
  const [id] = request.url.match(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/) ?? [];
  switch (`${request.method} ${request.url}`) {
    case 'POST /bookings':
      return createBooking(request);
    case `GET /bookings/${id}`:
      return [200, present(await findBooking(pool, customerOf(request), id))];
    case `POST /bookings/${id}/cancel`:
      return cancelBooking(request, id);
    case 'GET /account':
      return showAccount(request);
    case 'POST /webhooks/pay':
      return receivePaymentWebhook(request);
    default:
      return refuse(404, 'There is no such page.');
  }
}

createServer(async (request, response) => {
  const [status, body] = await route(request).catch((error) => {
    if (error.status) return [error.status, { error: error.message }];
    console.warn(`${request.method} ${request.url}: ${error.message}`);
    return [503, { error: 'The outcome is unknown. Please repeat the request with the same key.' }];
  });
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(8080, '0.0.0.0');
