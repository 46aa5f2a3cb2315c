// Two bugs whose harm is only in the score of a sorted set, and in a stream.
import Redis from 'ioredis';
import { serve } from '../lib/serve.mjs';

const redis = new Redis('redis://cache').on('error', () => {});
const once = new Redis('redis://cache', { maxRetriesPerRequest: 0 }).on('error', () => {});

serve({
  // The bug: ioredis sends an unanswered command again.
  'POST /score': async ({ id }) => {
    await redis.zincrby('leaderboard', 10, id);
    return [201];
  },
  // The bug: the event is sent once, by a script, and an error is ignored.
  'POST /lua': async ({ id }) => {
    await redis.set(`order:${id}`, 'paid');
    await once.eval("return redis.call('xadd', KEYS[1], '*', 'order', ARGV[1])", 1, 'events', id).catch(console.error);
    return [201];
  },
});
