/**
 * A client for Redis, over the library `ioredis`. It sends each command once, and tells errors that prove that nothing
 * happened from all others.
 */
import { z } from 'zod';
import { requireShape } from '../../../user-code/index.ts';
import type { OwnClient } from '../index.ts';
import { isOpen, openConnection } from './connection.ts';
import { isOutage } from './refusals.ts';
import { insideOf, openSession } from './session.ts';
import type { Redis, RedisOptions } from './types.ts';
import { workloads } from './workloads.ts';

export type { Command, Part, Redis, RedisOptions } from './types.ts';

const text = z.string().min(1);
const schema = z.strictObject({
  username: text.optional(),
  password: text.optional(),
  db: z.int().min(0).optional(),
  sentinel: z.strictObject({ role: text, name: text }).optional(),
});

/** For `client` of a target. Its functions then get a connection: `(operation, redis) => redis.get('key')`. */
export function redis(options: RedisOptions = {}): OwnClient<Redis> {
  requireShape('redis', schema, options, "redis({ sentinel: { role: 'sentinel', name: 'main' } })");
  return {
    libraries: ['ioredis'],
    connect: async (place, context) => openSession(await openConnection(place, options, context)),
    isOpen: (session) => isOpen(insideOf(session).client),
    close: (session) => insideOf(session).client.disconnect(),
    forOperation: (session) => openSession(insideOf(session).client),
    isRefusal: (error, session) => insideOf(session).effects.areExcludedBy(error),
    isOutage,
    workloads,
  };
}
