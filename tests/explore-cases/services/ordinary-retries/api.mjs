// Ordinary clients with their default retries: Stripe's SDK, a pool of PostgreSQL, and five connections to Redis.
// With MODE=loop, the SDK is inside a retry loop.
import Redis from 'ioredis';
import Stripe from 'stripe';
import { serveOrders } from '../lib/serve.mjs';

const stripe = new Stripe('none', { host: 'pay', port: 8080, protocol: 'http' });
const pool = Array.from({ length: 5 }, () => new Redis({ host: 'redis' }).on('error', () => {}));
const tries = process.env.MODE === 'loop' ? 4 : 1;
let turn = 0;

serveOrders(async (id) => {
  await pool[turn++ % pool.length].get('price');
  for (let left = tries; ; left -= 1) {
    try {
      return await stripe.charges.create({}, { idempotencyKey: id });
    } catch (error) {
      if (left === 1) throw error;
    }
  }
});
