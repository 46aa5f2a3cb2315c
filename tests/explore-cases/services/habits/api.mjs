// Bugs that a mask, a second message or an old key could hide.
import { randomInt } from 'node:crypto';
import Redis from 'ioredis';
import { serve } from '../lib/serve.mjs';

const url = process.env.REDIS_URL ?? 'redis://cache';
// It sends an unanswered command again.
const redis = new Redis(url).on('error', () => {});
const once = new Redis(url, { maxRetriesPerRequest: 0 }).on('error', () => {});

serve({
  'POST /debits': async ({ amount }) => [201, { left: await redis.decrby('balance', amount) }],
  'POST /prizes': async () => [201, { won: await redis.incrby('prize', randomInt(1e6)) }],
  'POST /events': async ({ id }) => {
    await redis.xadd('events', '*', 'placed', id);
    await once.xadd('events', '*', 'paid', id).catch(console.error);
    return [201];
  },
  'GET /price': async () => {
    await redis.set('shown', (await redis.get('price')) ?? 0, 'EX', 3600, 'NX');
    return [200, { cents: await redis.get('shown') }];
  },
  'POST /raises': async () => {
    await redis.incrby('price', 10);
    await once.del('shown').catch(console.error);
    return [200];
  },
});
