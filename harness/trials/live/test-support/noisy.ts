/** Services whose data differ in ways that harm no customer, and lookalikes that may. */
import type { Clients, Rows } from './backends.ts';
import type { Racing } from './racing-service.ts';

type Row = NonNullable<ReturnType<Rows['get']>>;

const put = (db: Clients, table: string, id: string, row: Row = {}, key = id): Promise<boolean> =>
  db.write(id, [`INSERT ${table}`, (rows) => Boolean(rows.set(key, { id, ...row }))]);

const update = (db: Clients, table: string, id: string, key: string, next: (row: Row) => Row): Promise<boolean> =>
  db.write(id, [`UPDATE ${table}`, (rows) => Boolean(rows.set(key, next(rows.get(key) ?? {})))]);

/** Resolves with the serial number of the new row. */
async function append(db: Clients, table: string, id: string): Promise<number> {
  const serial = 1 + (await db.select(table, ({ size }) => size, id));
  await put(db, table, id, { serial }, `["${serial}"]`);
  return serial;
}

const stack = 'Error: connection reset\n    at save (/app/orders.js:7:3)';

/** It notes a failed order in `table`. */
const noting = (table: string, rowOf: (id: string) => Row): Racing => ({
  serve: ({ db, fresh }, id) =>
    put(db, 'orders', id).then(
      () => 201,
      () => put(db, table, '', rowOf(id), fresh()).then(() => 500),
    ),
});

/** Unless it is repaired, its number is a total, which equals the newest serial until a step is lost. */
const following = (isAwaited: boolean): Racing => ({
  async serve({ db, process, isRepaired }, id) {
    const serial = await append(db, 'messages', id);
    const moved = process
      .sleep(20)
      .then(() => update(db, 'streams', id, 'all', ({ n = 0 }) => ({ n: isRepaired ? serial : Number(n) + 1 })))
      .catch(() => undefined);
    if (isAwaited) await moved;
    return 201;
  },
});

/** Each start adds a row beside those of the customers. One that `needsOrders` is work on theirs. */
const starting = (needsOrders: boolean): Racing => ({
  async seed(db) {
    const count = await db.select('entries', ({ size }) => size);
    if (count > 0 || !needsOrders) await put(db, 'entries', '', { kind: 'sweep' }, String(count));
  },
  serve: ({ db }, id) => put(db, 'entries', id, { kind: 'order' }).then(() => 201),
});

/** A timer stores the number of the last order, which is its key or only its position. */
const trailing = (isKey: boolean): Racing => ({
  async serve({ db, process }, id) {
    const n = 1 + (await db.select('orders', ({ size }) => size, id));
    await put(db, 'orders', id, { n }, isKey ? `["${n}"]` : id);
    void process
      .sleep(2000)
      .then(() => db.write(undefined, ['UPDATE readers', (rows) => Boolean(rows.set('all', { n }))]));
    return 201;
  },
});

/** Its worker takes one row at a time. */
const migrating = (count: number): Racing => ({
  seed: (db) =>
    db.write(undefined, [
      'INSERT migrations',
      (rows) => [...Array(count).keys()].every((at) => rows.set(String(at), {})),
    ]),
  poll: ({ db }) => db.write(undefined, ['DELETE migrations', (rows) => rows.delete([...rows.keys()][0] ?? '')]),
  pollsAtMs: [0],
  serve: ({ db }, id) => put(db, 'orders', id).then(() => 201),
});

export const noisy = {
  // More customers than learning needs pass before that begins.
  'archive of a full table': {
    async serve({ db }, id) {
      const count = await db.select('orders', ({ size }) => size);
      if (count >= 8) await put(db, 'archive', id);
      return put(db, 'orders', id).then(() => 201);
    },
  },
  // Unless it is repaired, its number counts the calls, and so doesn't grow with a mere delay.
  'measured call': {
    async serve({ db, process, isRepaired }, id) {
      let [ticks, calls] = [0, 0];
      void process.sleep(500).then(() => (ticks = 1));
      const call = (): Promise<unknown> => db.post(id, '/labels', id).finally(() => (calls += 1));
      await call().catch(() => process.sleep(600).then(call));
      return put(db, 'shipments', id, { took: isRepaired ? ticks : calls }).then(() => 201);
    },
  },
  // Unless it is repaired, no later customer reads what the first one has stored.
  'price on first use': {
    async serve({ db, isRepaired }, id) {
      const table = isRepaired ? 'prices' : 'orders';
      if ((await db.select(table, ({ size }) => size)) === 0) await put(db, 'prices', '', { cents: 900 }, 'monthly');
      return put(db, 'orders', id).then(() => 201);
    },
  },
  // Unless it is repaired, the price refers to another product.
  'product on first use': {
    async serve({ db, isRepaired }, id) {
      if ((await db.select('prices', ({ size }) => size)) === 0) {
        await put(db, 'products', '', { id: 'tea' }, 'tea');
        await put(db, 'prices', '', { productId: isRepaired ? 'tea' : 'coffee' }, 'monthly');
      }
      return put(db, 'orders', id).then(() => 201);
    },
  },
  // All customers are one seeded user, so a lost update would go unseen.
  'seeded user': {
    seed: (db) => put(db, 'users', '', { tier: 0 }, 'ann'),
    async serve({ db }, id) {
      await update(db, 'users', id, 'ann', (row) => ({ ...row, tier: 2 }));
      return put(db, 'orders', id).then(() => 201);
    },
  },
  'row of each start': starting(false),
  'row of each recovery': starting(true),
  'late position': trailing(false),
  'late count': trailing(true),
  'short backlog': migrating(100),
  'long backlog': migrating(2000),
  'error log': noting('logs', () => ({ text: stack })),
  'log without a stack': noting('logs', () => ({ text: 'given up' })),
  'log of a customer': noting('logs', (order) => ({ text: stack, order })),
  'failed job': noting('retries', () => ({ text: stack })),
  cursor: following(false),
  'live revision': following(true),
  // Unless it is repaired, it gives the update up at the first error.
  'newest message': {
    async serve({ db, isRepaired }, id) {
      await put(db, 'rooms', id, { newest: await append(db, 'messages', id) });
      const newest = await append(db, 'messages', id);
      const point = (): Promise<boolean> => update(db, 'rooms', id, id, (row) => ({ ...row, newest }));
      await point().catch(() => isRepaired && point());
      return 201;
    },
  },
} as const satisfies Record<string, Racing>;
