/**
 * How PostgreSQL performs the workloads of this package, for targets that don't say it themselves. Keys differ between
 * runs, and what has no key is set up anew, so that the tables may contain the data of earlier runs.
 */
import { type Argument, refused, type WorkloadCalls } from '../index.ts';
import type { Isolation, Postgres, Statements } from './types.ts';

type Calls = WorkloadCalls<Postgres>;

/** A holder that is paused for longer loses the lock. */
const leaseMs = 1000;

/** In a stronger isolation, waiting for a row of another transaction would end in an error. */
const whateverCameFirst: { readonly isolation: Isolation } = { isolation: 'read committed' };

const registers: Calls = {
  setup: (db) => db.query('create table if not exists seamproof_registers (key text primary key, value int not null)'),
  operations: {
    read: async ({ key }, db) =>
      (await db.query('select value from seamproof_registers where key = $1', [key]))[0]?.['value'] ?? null,
    write: ({ key, value }, db) =>
      db.query(
        'insert into seamproof_registers values ($1, $2) on conflict (key) do update set value = excluded.value',
        [key, value],
      ),
    cas: async ({ key, value: [expected, value] }, db) => {
      const replaced =
        expected === null
          ? await db.query('insert into seamproof_registers values ($1, $2) on conflict do nothing returning key', [
              key,
              value,
            ])
          : await db.query('update seamproof_registers set value = $3 where key = $1 and value = $2 returning key', [
              key,
              expected,
              value,
            ]);
      return replaced.length > 0;
    },
  },
};

/** Reads balances and writes new ones, as most programs do. Only the isolation of the transaction keeps that right. */
const bank: Calls = {
  setup: async (db, { initial }) => {
    await db.query('create table if not exists seamproof_accounts (id int primary key, balance int not null)');
    await db.transaction(async (tx) => {
      await tx.query('delete from seamproof_accounts');
      for (const [id, balance] of Object.entries(initial as Readonly<Record<string, number>>))
        await tx.query('insert into seamproof_accounts values ($1, $2)', [id, balance]);
    });
  },
  operations: {
    transfer: ({ value: { from, to, amount } }, db) =>
      db.transaction(async (tx) => {
        const balanceOf = async (id: number): Promise<number> =>
          (await tx.one('select balance from seamproof_accounts where id = $1', [id]))['balance'];
        const changed = new Map([
          [from, (await balanceOf(from)) - amount],
          [to, (await balanceOf(to)) + amount],
        ]);
        if (changed.get(from) < 0) throw refused('too little money');
        // In the same order everywhere, or two transfers wait for each other until the server ends one.
        for (const id of [...changed.keys()].sort((a, b) => a - b))
          await tx.query('update seamproof_accounts set balance = $2 where id = $1', [id, changed.get(id)]);
      }),
    read: (_, db) => db.query('select id, balance from seamproof_accounts'),
  },
};

const set: Calls = {
  setup: (db) =>
    db.query('create table if not exists seamproof_elements (key text, element int, primary key (key, element))'),
  operations: {
    add: ({ key, value }, db) => db.query('insert into seamproof_elements values ($1, $2)', [key, value]),
    read: async ({ key }, db) =>
      (await db.query('select element from seamproof_elements where key = $1', [key])).map(
        ({ element }) => element as number,
      ),
  },
};

const counter: Calls = {
  setup: (db) => db.query('create table if not exists seamproof_counters (key text primary key, value int not null)'),
  operations: {
    add: ({ key, value }, db) =>
      db.query(
        'insert into seamproof_counters as c values ($1, $2) on conflict (key) do update set value = c.value + excluded.value',
        [key, value],
      ),
    read: async ({ key }, db) =>
      (await db.query('select value from seamproof_counters where key = $1', [key]))[0]?.['value'] ?? 0,
  },
};

const queue: Calls = {
  setup: (db) =>
    db.query(
      'create table if not exists seamproof_queue (id bigserial primary key, key text not null, value int not null)',
    ),
  operations: {
    enqueue: ({ key, value }, db) => db.query('insert into seamproof_queue (key, value) values ($1, $2)', [key, value]),
    dequeue: ({ key }, db) =>
      db.transaction(async (tx) => {
        // Without `skip locked`, which would call the queue empty while another transaction may still give a value
        // back.
        const [first] = await tx.query(
          'select id, value from seamproof_queue where key = $1 order by id limit 1 for update',
          [key],
        );
        if (first === undefined) return null;
        await tx.query('delete from seamproof_queue where id = $1', [first['id']]);
        return first['value'];
      }, whateverCameFirst),
  },
};

/**
 * A sequence would give offsets in the order of the inserts, but readers see entries in the order of the commits, and
 * would skip some.
 */
const log: Calls = {
  setup: async (db) => {
    await db.query('create table if not exists seamproof_logs (key text primary key, length int not null)');
    await db.query(
      'create table if not exists seamproof_entries (key text, position int, value int not null, primary key (key, position))',
    );
  },
  operations: {
    append: ({ key, value }, db) =>
      db.transaction(async (tx) => {
        // Until the end of the transaction, others that append to this log wait here.
        const { length } = await tx.one(
          'insert into seamproof_logs as l values ($1, 1) on conflict (key) do update set length = l.length + 1 returning length',
          [key],
        );
        await tx.query('insert into seamproof_entries values ($1, $2, $3)', [key, length - 1, value]);
        return length - 1;
      }, whateverCameFirst),
    poll: async ({ key, value: { from } }, db) => {
      const entries = await db.query(
        'select position, value from seamproof_entries where key = $1 and position >= $2 order by position',
        [key, from],
      );
      return entries.map(({ position, value }) => [position, value]);
    },
  },
};

const lock: Calls = {
  setup: async (db) => {
    await db.query(
      'create table if not exists seamproof_locks (key text primary key, token int not null, until timestamptz not null)',
    );
    await db.query('create table if not exists seamproof_protected (key text primary key, token int not null)');
  },
  operations: {
    acquire: async ({ key }, db) => {
      const acquired = await db.query(
        `insert into seamproof_locks as l values ($1, 1, clock_timestamp() + $2 * interval '1 ms')
         on conflict (key) do update set token = l.token + 1, until = excluded.until where l.until < clock_timestamp() returning token`,
        [key, leaseMs],
      );
      return acquired[0]?.['token'] ?? false;
    },
    use: async ({ key, value: token }, db) => {
      const used = await db.query(
        `insert into seamproof_protected as p values ($1, $2)
         on conflict (key) do update set token = excluded.token where p.token <= excluded.token returning token`,
        [key, token],
      );
      if (used.length === 0) throw refused('a newer token was there');
    },
    release: ({ key, value: token }, db) =>
      db.query("update seamproof_locks set until = '-infinity' where key = $1 and token = $2", [key, token]),
  },
};

/** Not the next value of a sequence: the server may give it out again after a crash. */
const uniqueIds: Calls = {
  setup: (db) => db.query('create table if not exists seamproof_ids (id serial primary key)'),
  operations: {
    generate: async (_, db) => (await db.one('insert into seamproof_ids default values returning id'))['id'],
  },
};

/** One step of a transaction. A read has no value yet. */
type Step = readonly [kind: 'append' | 'w' | 'r', key: string, value: Argument];

/**
 * For the checker of isolation. The steps of one transaction are performed one after the other, at the level that the
 * client was given.
 */
function transactions(setup: string, perform: (step: Step, tx: Statements) => Promise<unknown>): Calls {
  return {
    setup: (db) => db.query(setup),
    operations: {
      txn: ({ value }, db) =>
        db.transaction(async (tx) => {
          const done: Step[] = [];
          for (const step of value as readonly Step[]) done.push([step[0], step[1], await perform(step, tx)]);
          return done;
        }),
    },
  };
}

const append = transactions(
  'create table if not exists seamproof_lists (key text primary key, elements int[] not null)',
  async ([kind, key, value], tx) => {
    if (kind === 'r')
      return (await tx.query('select elements from seamproof_lists where key = $1', [key]))[0]?.['elements'] ?? [];
    await tx.query(
      `insert into seamproof_lists as l values ($1, array[$2::int])
       on conflict (key) do update set elements = l.elements || excluded.elements`,
      [key, value],
    );
    return value;
  },
);

const wr = transactions(
  'create table if not exists seamproof_registers (key text primary key, value int not null)',
  async ([kind, key, value], tx) => {
    if (kind === 'r')
      return (await tx.query('select value from seamproof_registers where key = $1', [key]))[0]?.['value'] ?? null;
    await tx.query(
      'insert into seamproof_registers values ($1, $2) on conflict (key) do update set value = excluded.value',
      [key, value],
    );
    return value;
  },
);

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
  append,
  wr,
};
