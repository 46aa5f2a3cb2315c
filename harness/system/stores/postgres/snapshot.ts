/** One read-only transaction, so that a look never shows half of the application's. */
import type pg from 'pg';
import type { Query } from '../sql.ts';
import type { ParserOf } from './copy.ts';

/**
 * Reads wait only for the lock of a whole table, as ALTER TABLE takes it. They give up before `deadlock_timeout`, when
 * the server might abort the application's transaction instead. Times and floats get their full text under any
 * configuration. Without `row_security`, a query that a policy would filter fails. PostgreSQL 10 has no `jit`.
 */
const begin = `begin isolation level repeatable read, read only; set local lock_timeout = 500;
  set local timezone = 0; set local datestyle = 'ISO'; set local extra_float_digits = 3; set local row_security = off;
  set local synchronize_seqscans = off; set local enable_tidscan = on;
  select set_config('jit', 'off', true) where current_setting('jit', true) is not null; savepoint unlocked`;

export async function inSnapshot<T>(pool: pg.Pool, work: (query: Query, parserOf: ParserOf) => Promise<T>): Promise<T> {
  const client = await pool.connect();
  const ignore = (): void => undefined;
  client.on('error', ignore);
  // The locks of thousands of tables would not fit into the server's memory, so each query drops those before it.
  const query: Query = async (text) =>
    [await client.query(text.startsWith('fetch') ? text : `rollback to unlocked; ${text}`)].flat().at(-1)?.rows ?? [];
  let isClean = false;
  try {
    await client.query(begin);
    const result = await work(query, (type) => client.getTypeParser(type));
    await client.query('commit');
    isClean = true;
    client.off('error', ignore);
    return result;
  } finally {
    client.release(!isClean);
  }
}
