/** Simulated services with a mistake that no single failure shows, and with its repair. */
import type { Clients, Rows } from './backends.ts';
import type { Racing } from './racing-service.ts';

/** By process: its idle connections, and how many it has. */
const pools = new WeakMap<object, { idle: number[]; size: number }>();
let connections = 1_000_000;
const poolSize = 10;

/** By process: the reminders that it has sent. */
const reminded = new WeakMap<object, Set<string>>();

const isDue = (rows: Rows, id: string): boolean => rows.get(id)?.['state'] === 'due';
const addReminder = (db: Clients, id: string): Promise<number> =>
  db
    .write(id, ['INSERT reminders', (rows) => !rows.has(id) && Boolean(rows.set(id, { id, state: 'due' }))])
    .then(() => 201);

export const kinds = {
  // It stores whichever status comes last.
  webhooks: {
    async serve({ db, webhook, isRepaired }, id, event) {
      if (event === '') {
        webhook(id, 'incomplete', 50);
        webhook(id, 'active', 400);
        return db.post(id, '/subscriptions', id).then(() => 202);
      }
      const isOld = (status: unknown): boolean => isRepaired && status === 'active';
      await db.write(id, [
        'INSERT subscriptions',
        (rows) => !isOld(rows.get(id)?.['status']) && Boolean(rows.set(id, { id, status: event })),
      ]);
      return 200;
    },
  },
  // The webhook of the payment brings a cancelled order back.
  'late webhook': {
    steps: ['POST /orders', 'POST /cancel'],
    thinksMs: 300,
    async serve({ db, webhook, isRepaired }, id, step) {
      if (step === 'POST /orders') webhook(id, 'paid', 50);
      const state = { 'POST /orders': 'new', 'POST /cancel': 'cancelled' }[step] ?? step;
      const isOver = (was: unknown): boolean => was === 'cancelled' && (isRepaired || state === 'new');
      await db.write(id, [
        'UPDATE orders',
        (rows) => !isOver(rows.get(id)?.['state']) && Boolean(rows.set(id, { id, state })),
      ]);
      return 200;
    },
  },
  'stale key': {
    steps: ['POST /tickets', 'GET /tickets', 'PUT /tickets'],
    async serve({ db, isRepaired }, id, step) {
      const statusNow = (): Promise<unknown> => db.select('tickets', (rows) => rows.get(id)?.['status'], id);
      const evict = (): Promise<unknown> => db.write(id, ['DEL keys', (rows) => rows.delete(id)]);
      if (step === 'GET /tickets') {
        const status = await statusNow();
        await db.write(id, ['SET keys', (rows) => Boolean(rows.set(id, { id, status }))]);
        if (isRepaired && (await statusNow()) !== status) await evict();
        return 200;
      }
      const status = step === 'POST /tickets' ? 'open' : 'solved';
      await db.write(id, [
        `${status === 'open' ? 'INSERT' : 'UPDATE'} tickets`,
        (rows) => Boolean(rows.set(id, { id, status })),
      ]);
      if (status === 'solved') await evict();
      return 200;
    },
  },
  // Each edit writes the whole document back.
  'two edits': {
    steps: ['POST /documents', 'PUT /title', 'PUT /body'],
    async serve({ db, isRepaired }, id, step) {
      const first = { id, title: 'untitled', body: 'empty' };
      if (step === 'POST /documents')
        return db
          .write(id, ['INSERT documents', (rows) => !rows.has(id) && Boolean(rows.set(id, first))])
          .then(() => 201);
      const read = await db.select('documents', (rows) => ({ ...rows.get(id) }), id);
      const edit = { [step.slice('PUT /'.length)]: 'edited' };
      await db.write(id, [
        'UPDATE documents',
        (rows) => Boolean(rows.set(id, { ...(isRepaired ? rows.get(id) : read), ...edit })),
      ]);
      return 200;
    },
  },
  'invoice number': {
    async serve({ db, isRepaired }, id) {
      const count = await db.select('invoices', (rows) => rows.size);
      await db.write(id, [
        'INSERT invoices',
        (rows) => !rows.has(id) && Boolean(rows.set(id, { id, number: `INV-${(isRepaired ? rows.size : count) + 1}` })),
      ]);
      return 201;
    },
  },
  // Each replica sends the mail first, and notes that afterwards.
  'two timers': {
    hasTwoWorkers: true,
    pollsAtMs: [0],
    serve: ({ db }, id) => addReminder(db, id),
    async poll({ db, isRepaired, fresh }) {
      for (const id of await db.select('reminders', (rows) => [...rows.keys()].filter((key) => isDue(rows, key)))) {
        const markSent = (): Promise<boolean> =>
          db.write(id, ['UPDATE reminders', (rows) => isDue(rows, id) && Boolean(rows.set(id, { id, state: 'sent' }))]);
        if (isRepaired && !(await markSent())) continue;
        await db.post(id, '/mails', fresh());
        if (!isRepaired) await markSent();
      }
    },
  },
  // Each replica remembers only in its own memory what it has sent, so every mail comes twice.
  'timers without a flag': {
    hasTwoWorkers: true,
    pollsAtMs: [0],
    serve: ({ db }, id) => addReminder(db, id),
    async poll({ db, process, fresh }) {
      const own = reminded.get(process) ?? new Set();
      reminded.set(process, own);
      for (const id of await db.select('reminders', (rows) => [...rows.keys()].filter((key) => !own.has(key))))
        await db.post(id, '/mails', own.add(id) && fresh());
    },
  },
  // It is right. But an edit that comes out of its order makes a call that the stand-in doesn't know.
  'edit with an unknown call': {
    steps: ['POST /documents', 'PUT /title', 'PUT /body'],
    async serve({ db }, id, step) {
      const read = await db.select('documents', (rows) => ({ ...rows.get(id) }), id);
      if (step === 'PUT /body' && read['PUT /title'] === undefined) await db.post(id, '/unknown', id).catch(() => 0);
      await db.write(id, [
        'UPDATE documents',
        (rows) => Boolean(rows.set(id, { ...rows.get(id), id, [step]: 'done' })),
      ]);
      return 200;
    },
  },
  // So is this one, whose call comes only when the webhooks are swapped.
  'webhook with an unknown call': {
    async serve({ db, webhook }, id, event) {
      if (event === '') {
        webhook(id, 'created', 50);
        webhook(id, 'paid', 400);
        return db.post(id, '/subscriptions', id).then(() => 202);
      }
      if (event === 'paid' && !(await db.select('events', (rows) => rows.has(`${id} created`), id)))
        await db.post(id, '/unknown', id).catch(() => 0);
      await db.write(id, ['INSERT events', (rows) => Boolean(rows.set(`${id} ${event}`, { id, event }))]);
      return 200;
    },
  },
  leak: {
    async serve({ db, process, isRepaired }, id) {
      const pool = pools.get(process) ?? { idle: [], size: 0 };
      pools.set(process, pool);
      if (pool.idle.length === 0 && pool.size === poolSize) return 503;
      if (pool.idle.length === 0) pool.size += pool.idle.push(++connections);
      const connection = pool.idle.pop() as number;
      await db
        .select('offices', () => undefined, id, connection)
        .catch((error: unknown) => {
          if (isRepaired) pool.idle.push(connection);
          throw error;
        });
      pool.idle.push(connection);
      await db.write(id, ['INSERT readings', (rows) => !rows.has(id) && Boolean(rows.set(id, { id }))]);
      return 201;
    },
  },
  lag: {
    hasReplica: true,
    async serve({ db, isRepaired }, id) {
      await db.write(id, ['INSERT runs', (rows) => !rows.has(id) && Boolean(rows.set(id, { id, state: 'waiting' }))]);
      if ((await db.selectAtReplica('runs', (rows) => rows.has(id), id)) || isRepaired)
        await db.write(id, ['UPDATE runs', (rows) => Boolean(rows.set(id, { id, state: 'done' }))]);
      return 201;
    },
  },
} as const satisfies Record<string, Racing>;
