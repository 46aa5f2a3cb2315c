/**
 * The sessions of looks at one server. A new session costs the server more than many looks, so they are kept. But DROP
 * DATABASE and CREATE DATABASE … TEMPLATE wait only 5 s for other sessions to leave, and then fail. So all sessions end
 * when such a statement waits, and no look begins until it is done.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { within } from '../../../../core/util/deadline.ts';
import type { StorePlace } from '../kind.ts';
import { type Query, queryOf } from '../sql.ts';

/** The system under test may need the server's connections, so they aren't kept for much longer than a trial. */
export const keptMs = 15_000;
const serverWaitsMs = 5000;
const askMs = { betweenLooks: 1000, beforeLook: 100 };

const isChangingQuery = `select from pg_locks
  where classid = 'pg_database'::regclass and mode in ('AccessExclusiveLock', 'ShareLock') limit 1`;

export class Sessions {
  /** The sessions of its pools end for such a statement. */
  readonly place: StorePlace;
  /** For what concerns the whole server. */
  readonly query: Query;
  readonly #ask: Query;
  readonly #pools = new Set<pg.Pool>();
  #usedAt = 0;
  #isWatching = false;

  constructor(place: StorePlace) {
    this.place = {
      ...place,
      pool: async (login) => {
        const pool = await place.pool(login);
        this.#pools.add(pool.client as pg.Pool);
        this.#usedAt = performance.now();
        if (!this.#isWatching) void this.#watch();
        return pool;
      },
    };
    this.query = queryOf(this.place, { idleMs: keptMs });
    // The same pool, but a question doesn't count as a use.
    this.#ask = queryOf(place, { idleMs: keptMs });
  }

  /** Call it before each look. */
  async giveWay(): Promise<void> {
    const until = performance.now() + serverWaitsMs;
    while (performance.now() < until && (await this.query(isChangingQuery)).length > 0) {
      await this.#endIdle();
      await sleep(askMs.beforeLook);
    }
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    do {
      await sleep(askMs.betweenLooks, undefined, { ref: false });
      const isNeeded = performance.now() - this.#usedAt < keptMs;
      if (!isNeeded || !(await this.#isUnchanging())) await this.#endIdle();
    } while (this.#pools.values().some(({ totalCount }) => totalCount > 0));
    this.#isWatching = false;
  }

  /**
   * A new session gets no answer while such a statement waits for its database. After an error, others are broken too.
   */
  #isUnchanging(): Promise<boolean> {
    return within(askMs.betweenLooks, this.#ask(isChangingQuery)).then(
      (rows) => rows.length === 0,
      () => false,
    );
  }

  /** A pool has no method for that, but it drops a session that is given back as broken. */
  async #endIdle(): Promise<void> {
    const idle = [...this.#pools].flatMap((pool) => Array.from({ length: pool.idleCount }, () => pool.connect()));
    await Promise.allSettled(idle.map(async (session) => (await session).release(true)));
  }
}
