/** Simulated services that keep a lock when they are killed, and their repairs. */
import type { Clients, Rows } from './backends.ts';
import type { Racing, Setting } from './racing-service.ts';

type Row = NonNullable<ReturnType<Rows['get']>>;

const add = (db: Clients, table: string, id: string, row: Row = {}, key = id): Promise<boolean> =>
  db.write(id, [`INSERT ${table}`, (rows) => !rows.has(key) && Boolean(rows.set(key, { id, ...row }))]);

/** `next` returns `false` if the row is to stay as it is. */
function update(db: Clients, table: string, id: string, next: (row: Row) => Row | false, key = id): Promise<boolean> {
  const write = (rows: Rows): boolean => {
    const row = next(rows.get(key) ?? {});
    return row !== false && Boolean(rows.set(key, row));
  };
  return db.write(id, [`UPDATE ${table}`, write]);
}

const isFree = (row: Row): boolean => row['locked_by'] === undefined;
const locked = (row: Row): Row => ({ ...row, locked_by: 'main' });
const released = ({ locked_by: _, ...row }: Row): Row => row;

/** The repair takes over a lock that has been aged. */
async function pay({ db, isRepaired }: Setting, id: string, step: string): Promise<number> {
  if (step === 'POST /orders') return add(db, 'orders', id, { state: 'new', at: 0 }).then(() => 201);
  const isAbandoned = ({ at = 0 }: Row): boolean => isRepaired && at < 0;
  if (!(await update(db, 'orders', id, (row) => (isFree(row) || isAbandoned(row)) && locked(row)))) return 503;
  await db.select('prices', () => undefined, id);
  await update(db, 'orders', id, (row) => ({ ...released(row), state: 'paid' }));
  return 200;
}

/** By process: for how many polls it has seen each order locked. */
const lockedPolls = new WeakMap<object, Map<string, number>>();

/** A timer in memory releases a lock after 30 s, which no ageing can hurry. */
async function reap({ db, process }: Setting): Promise<void> {
  const polls = lockedPolls.get(process) ?? new Map<string, number>();
  lockedPolls.set(process, polls);
  for (const id of await db.select('orders', (rows) => [...rows].flatMap(([key, row]) => (isFree(row) ? [] : key)))) {
    polls.set(id, (polls.get(id) ?? 0) + 1);
    if (polls.get(id) === 75) await update(db, 'orders', id, released);
  }
}

/** Unless it is repaired, a job that finds its work done doesn't release the lock. */
const labelling: Racing = {
  steps: ['POST /orders', 'POST /cancel'],
  thinksMs: 3000,
  async serve({ db }, id, step) {
    if (step === 'POST /cancel')
      return (await update(db, 'orders', id, (row) => isFree(row) && { ...row, state: 'closed' })) ? 200 : 409;
    await add(db, 'orders', id, { state: 'new' });
    return db.publish(id).then(() => 202);
  },
  async consume({ db, isRepaired }, id) {
    if ((await db.select('labels', (rows) => rows.has(id), id)) && !isRepaired) return;
    await update(db, 'orders', id, locked);
    await add(db, 'labels', id);
    await update(db, 'orders', id, released);
  },
};

export const locks = {
  'lock of a request': { steps: ['POST /orders', 'POST /pay'], serve: pay },
  'lock of a request, with a slow reaper': { steps: ['POST /orders', 'POST /pay'], serve: pay, poll: reap },
  'lock of a job': labelling,
  'lock of a job, with a slow reaper': { ...labelling, poll: reap },
  'lock of a job that blocks no step': { ...labelling, steps: ['POST /orders'] },
  'lock in a key': {
    async serve({ db }, id) {
      if (!(await add(db, 'lock_keys', id))) return 409;
      await add(db, 'orders', id);
      await db.write(id, ['DELETE lock_keys', (rows) => rows.delete(id)]);
      return 201;
    },
  },
  'lock of all customers': {
    seed: (db) => add(db, 'tills', '', {}, 'all'),
    async serve({ db }, id) {
      if (!(await update(db, 'tills', id, (row) => isFree(row) && locked(row), 'all'))) return 503;
      await add(db, 'orders', id);
      await update(db, 'tills', id, released, 'all');
      return 201;
    },
  },
} as const satisfies Record<string, Racing>;
