/** Simulated services with a race each, and with its repair. They are right as long as no two requests overlap. */
import type { Clients, Rows } from './backends.ts';
import { customers } from './customers.ts';
import { kinds } from './kinds.ts';
import { locks as keptLocks } from './locks.ts';
import type { Process } from './nodes.ts';
import { noisy } from './noisy.ts';
import type { Racing, Setting } from './racing-service.ts';
import { repeating } from './repeating.ts';

type Row = NonNullable<ReturnType<Rows['get']>>;

const get = (db: Clients, table: string, id: string, key = id): Promise<Row | undefined> =>
  db.select(table, (rows) => (rows.has(key) ? { ...rows.get(key) } : undefined), id);

/** Resolves with whether the row was as `isFit` wants it. */
const set = (
  db: Clients,
  table: string,
  id: string,
  key: string,
  next: (row: Row) => Row,
  isFit: (row: Row) => boolean = () => true,
): Promise<boolean> =>
  db.write(id, [
    `UPDATE ${table}`,
    (rows) => isFit(rows.get(key) ?? {}) && Boolean(rows.set(key, { ...rows.get(key), ...next(rows.get(key) ?? {}) })),
  ]);

const insert = (db: Clients, table: string, id: string, key: string, row: Row = {}): Promise<boolean> =>
  db.write(id, [`INSERT ${table}`, (rows) => !rows.has(key) && Boolean(rows.set(key, { id, ...row }))]);

const isFree = (row: Row): boolean => row['owner'] === undefined;
const running = new Map<string, { count: number; hadCompany: boolean }>();
const connected = new WeakSet<Process>();
const renewals = new WeakMap<Process, readonly string[]>();
const locks = new WeakMap<Process, Promise<unknown>>();

const job: Racing = {
  serve: ({ db }, id) => insert(db, 'jobs', id, id, { state: 'new' }).then(() => 202),
  async poll({ db, isRepaired, fresh }) {
    const isNew = (row: Row): boolean => row['state'] === 'new';
    for (const id of await db.select('jobs', (rows) => [...rows].flatMap(([key, row]) => (isNew(row) ? key : []))))
      if (
        await set(
          db,
          'jobs',
          id,
          id,
          () => ({ state: 'done' }),
          (row) => !isRepaired || isNew(row),
        )
      )
        await db.post(id, '/mails', fresh());
  },
};

/** A request beside another first needs a connection of its own, which takes so long. */
const slowToConnect = (connectMs: number): Racing => ({
  async serve({ db, process, isRepaired, fresh }, id) {
    if (connected.has(process)) await process.sleep(connectMs);
    connected.add(process);
    if ((await get(db, 'payments', id)) === undefined) await db.post(id, '/charges', isRepaired ? id : fresh());
    await insert(db, 'payments', id, id);
    connected.delete(process);
    return 200;
  },
});

const races = {
  ...kinds,
  ...customers,
  ...noisy,
  ...keptLocks,
  ...repeating,
  signup: {
    async serve({ db, isRepaired, fresh }, id) {
      if (await db.select('users', (rows) => [...rows.values()].some((row) => row['id'] === id), id)) return 409;
      return (await insert(db, 'users', id, isRepaired ? id : fresh())) ? 201 : 409;
    },
  },
  pay: {
    async serve({ db, isRepaired, fresh }, id) {
      if ((await get(db, 'payments', id)) === undefined) await db.post(id, '/charges', isRepaired ? id : fresh());
      await insert(db, 'payments', id, id);
      return 200;
    },
  },
  deposit: {
    actors: ['ann', 'bob'],
    seed: (db) => insert(db, 'accounts', '', 'shared', { balance: 100 }),
    async serve({ db, isRepaired }, id, actor) {
      const read = await get(db, 'accounts', id, 'shared');
      const amount = actor === 'ann' ? 10 : 20;
      await set(db, 'accounts', id, 'shared', (row) => ({
        balance: Number((isRepaired ? row : read)?.['balance']) + amount,
      }));
      return 200;
    },
  },
  // Its state after the race is that of a serial order. And it has one seat in all, so the stores must be restored.
  seat: {
    actors: ['ann', 'bob'],
    seed: (db) => insert(db, 'seats', '', 'last'),
    async serve({ db, isRepaired }, id, owner) {
      if (!isFree((await get(db, 'seats', id, 'last')) ?? {})) return 409;
      return (await set(
        db,
        'seats',
        id,
        'last',
        () => ({ owner }),
        (row) => !isRepaired || isFree(row),
      ))
        ? 201
        : 409;
    },
  },
  // Who loses at the UPDATE has paid, and gets no refund. The keys come from a counter, which a restore sets back.
  'numbered seat': {
    actors: ['ann', 'bob'],
    seed: (db) => insert(db, 'seats', '', 'last').then(() => insert(db, 'counters', '', 'order', { n: 0 })),
    async serve({ db, isRepaired }, id, owner) {
      let number = 0;
      await set(db, 'counters', id, 'order', (row) => {
        number = Number(row['n']) + 1;
        return { n: number };
      });
      const refuse = (): Promise<number> => db.post(id, '/refunds', `order-${number}`).then(() => 409);
      await db.post(id, '/charges', `order-${number}`);
      if (!isFree((await get(db, 'seats', id, 'last')) ?? {})) return refuse();
      if (await set(db, 'seats', id, 'last', () => ({ owner }), isFree)) return 201;
      return isRepaired ? refuse() : 409;
    },
  },
  // It writes its name and reads it back, so it takes two preemptions.
  claim: {
    async serve({ db, isRepaired, fresh }, id) {
      const owner = fresh();
      if (!isFree((await get(db, 'claims', id)) ?? {})) return 409;
      await set(
        db,
        'claims',
        id,
        id,
        () => ({ owner }),
        (row) => row['state'] === undefined && (!isRepaired || isFree(row)),
      );
      if ((await get(db, 'claims', id))?.['owner'] !== owner) return 409;
      await set(db, 'claims', id, id, () => ({ state: 'done' }));
      await db.post(id, '/mails', fresh());
      return 200;
    },
  },
  'second connection': slowToConnect(600),
  'very slow connection': slowToConnect(4000),
  job,
  'job of replicas': { ...job, hasTwoWorkers: true, pollsAtMs: [0] },
  'job in step': { ...job, pollsAtMs: [0, 0] },
  'early publish': {
    async serve({ db, isRepaired }, id) {
      if (!isRepaired) await db.publish(id);
      await insert(db, 'orders', id, id);
      if (isRepaired) await db.publish(id);
      return 201;
    },
    async consume({ db, process }, id) {
      await process.sleep(30);
      if ((await get(db, 'orders', id)) !== undefined) await db.post(id, '/mails', id);
    },
  },
  // Each sees the other's payment in the end, and gives up.
  'both fail': {
    async serve({ db, fresh }, id) {
      const open = running.get(id) ?? { count: 0, hadCompany: false };
      running.set(id, Object.assign(open, { count: open.count + 1, hadCompany: open.count > 0 }));
      const isPaid = (await get(db, 'payments', id)) !== undefined;
      if (!isPaid) await db.post(id, '/charges', fresh());
      if (!open.hadCompany) await insert(db, 'payments', id, id);
      if (--open.count === 0) running.delete(id);
      return open.hadCompany ? 409 : 200;
    },
  },
  // No race, but it loses the order if it ends just after its answer.
  'answers first': {
    async serve({ db, process, isRepaired }, id) {
      const save = (): Promise<unknown> => insert(db, 'orders', id, id).catch(() => process.sleep(50).then(save));
      if (isRepaired) await save();
      else void process.sleep(50).then(save);
      return 201;
    },
  },
  // The rest are right, and each is a trap for the judge.
  refund: {
    async serve({ db, fresh }, id) {
      if ((await get(db, 'payments', id)) !== undefined) return 200;
      await db.post(id, '/charges', fresh());
      if (!(await insert(db, 'payments', id, id))) await db.post(id, '/refunds', fresh());
      return 200;
    },
  },
  // It renews a token, which leaves no change. Only every other time does the old one work again.
  'renewed token': {
    steps: ['POST /login', 'POST /refresh'],
    async serve({ db, process }, id, step) {
      if (step === 'POST /login') return insert(db, 'users', id, id).then(() => 200);
      const calls = [...(renewals.get(process) ?? []), id];
      renewals.set(process, calls);
      await get(db, 'users', id);
      await set(db, 'users', id, id, (row) => row);
      return calls.at(-2) === id && new Set(calls).size % 2 === 0 ? 401 : 200;
    },
  },
  'error page': {
    async serve({ db }, id) {
      if ((await get(db, 'users', id)) !== undefined) return 409;
      if (await insert(db, 'users', id, id)) return 201;
      await insert(db, 'thumbnails', '', 'logo');
      return 409;
    },
  },
  mutex: {
    actors: ['ann', 'bob'],
    serve({ db, process }, id, owner) {
      const book = async (): Promise<number> =>
        isFree((await get(db, 'seats', id)) ?? {}) && (await set(db, 'seats', id, id, () => ({ owner }))) ? 201 : 409;
      const turn = (locks.get(process) ?? Promise.resolve()).then(book);
      locks.set(process, turn);
      return turn;
    },
  },
  // Each request gets a receipt, but one that repeats an earlier one only after a while.
  'late second': {
    async serve({ db, process, fresh }, id) {
      const receipt = (): Promise<unknown> => db.post(id, '/mails', fresh());
      if ((await get(db, 'orders', id)) !== undefined) void process.sleep(3000).then(receipt);
      else await insert(db, 'orders', id, id).then(receipt);
      return 201;
    },
  },
} as const satisfies Record<string, Racing>;

export type RaceName = keyof typeof races;
export const racing: Readonly<Record<RaceName, Racing>> = races;

/** What a process of a simulated system runs. */
export interface Program {
  startApi(): void;
  startWorker(): void;
  addToCart(id: string): Promise<number>;
  consume(id: string, ack: () => Promise<unknown>): Promise<void>;
  order(id: string, actor?: string): Promise<number>;
}

export function racingProgram({ seed, serve, poll, consume, pollsAtMs = [0, 200] }: Racing, setting: Setting): Program {
  const { db, process } = setting;
  const loop = async (): Promise<never> => {
    for (;;)
      await process
        .sleep(400)
        .then(() => poll?.(setting))
        .catch(() => undefined);
  };
  return {
    startApi: () =>
      void process
        .sleep(10)
        .then(() => seed?.(db))
        .catch(() => undefined),
    startWorker: () => void (poll && pollsAtMs.map((ms) => process.sleep(ms).then(loop))),
    addToCart: async () => 404,
    order: (id, actor = '') => serve(setting, id, actor),
    consume: async (id, ack) => void (await consume?.(setting, id).then(ack)),
  };
}
