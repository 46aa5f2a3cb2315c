/**
 * How Redis performs the workloads of this package, for targets that don't say it themselves. Keys differ between runs,
 * and what has no key is set up anew, so that the server may contain the data of earlier runs.
 */
import { refused, type WorkloadCalls } from '../index.ts';
import { scripts } from './scripts.ts';
import type { Redis } from './types.ts';

type Calls = WorkloadCalls<Redis>;

/** A holder that is paused for longer loses the lock. */
const leaseMs = 1000;
const accounts = 'seamproof:accounts';
const ids = 'seamproof:ids';

const own = (key: string | undefined): string => `seamproof:${key}`;
const numberOrNull = (reply: string | null): number | null => (reply === null ? null : Number(reply));

const registers: Calls = {
  operations: {
    read: async ({ key }, redis) => numberOrNull(await redis.get(own(key))),
    write: ({ key, value }, redis) => redis.set(own(key), value),
    cas: async ({ key, value: [expected, value] }, redis) => {
      if (expected === null) return (await redis.set(own(key), value, 'NX')) !== null;
      return (await redis.eval(scripts.cas, 1, own(key), expected, value)) === 1;
    },
  },
};

const bank: Calls = {
  setup: (redis, { initial }) =>
    redis.multi(
      ['del', accounts],
      ['hset', accounts, ...Object.entries(initial as Readonly<Record<string, number>>).flat()],
    ),
  operations: {
    transfer: async ({ value: { from, to, amount } }, redis) => {
      if ((await redis.eval(scripts.transfer, 1, accounts, from, to, amount)) === 0) throw refused('too little money');
    },
    read: (_, redis) => redis.hgetall(accounts),
  },
};

const set: Calls = {
  operations: {
    add: ({ key, value }, redis) => redis.sadd(own(key), value),
    read: ({ key }, redis) => redis.smembers(own(key)),
  },
};

const counter: Calls = {
  operations: {
    add: ({ key, value }, redis) => redis.incrby(own(key), value),
    read: async ({ key }, redis) => Number((await redis.get(own(key))) ?? 0),
  },
};

const queue: Calls = {
  operations: {
    enqueue: ({ key, value }, redis) => redis.rpush(own(key), value),
    dequeue: async ({ key }, redis) => numberOrNull(await redis.lpop(own(key))),
  },
};

const log: Calls = {
  operations: {
    append: async ({ key, value }, redis) => (await redis.rpush(own(key), value)) - 1,
    poll: async ({ key, value: { from } }, redis) => {
      const values: readonly string[] = await redis.lrange(own(key), from, -1);
      return values.map((value, index) => [from + index, Number(value)]);
    },
  },
};

const lock: Calls = {
  operations: {
    acquire: async ({ key }, redis) => {
      const token = await redis.eval(scripts.acquire, 2, own(key), `${own(key)}:token`, leaseMs);
      return token === 0 ? false : token;
    },
    use: async ({ key, value: token }, redis) => {
      if ((await redis.eval(scripts.use, 1, `${own(key)}:protected`, token)) === 0)
        throw refused('a newer token was there');
    },
    release: ({ key, value: token }, redis) => redis.eval(scripts.release, 1, own(key), token),
  },
};

const uniqueIds: Calls = { operations: { generate: (_, redis) => redis.incr(ids) } };

export const workloads: Readonly<Record<string, Calls>> = {
  registers,
  'unique-registers': registers,
  bank,
  set,
  counter,
  queue,
  log,
  lock,
  'unique-ids': uniqueIds,
};
