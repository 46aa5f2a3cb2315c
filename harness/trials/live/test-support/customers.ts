/** Simulated services with a mistake that only a second try, a customer who leaves, or a second actor shows. */
import type { Clients, Rows } from './backends.ts';
import type { Racing, Setting } from './racing-service.ts';

type Row = NonNullable<ReturnType<Rows['get']>>;

/** Resolves with whether the key was free. */
const add = (db: Clients, table: string, id: string, row: Row = {}, key = id): Promise<boolean> =>
  db.write(id, [`INSERT ${table}`, (rows) => !rows.has(key) && Boolean(rows.set(key, { id, ...row }))]);

const stateOf = (db: Clients, table: string, id: string): Promise<unknown> =>
  db.select(table, (rows) => rows.get(id)?.['state'], id);

/** Resolves with whether the row was in another state than `unless`. */
const move = (db: Clients, table: string, id: string, state: string, unless?: string): Promise<boolean> =>
  db.write(id, [
    `UPDATE ${table}`,
    (rows) => rows.get(id)?.['state'] !== unless && Boolean(rows.set(id, { id, state })),
  ]);

const jobs = 'dramatiq:default.msgs';

const seedStock = (db: Clients): Promise<boolean> => add(db, 'stock', '', { left: 1000 }, 'all');
const leftIn = (rows: Rows): number => Number(rows.get('all')?.['left']);
const setStock = (db: Clients, id: string, left: (rows: Rows) => number): Promise<boolean> =>
  db.write(id, ['UPDATE stock', (rows) => Boolean(rows.set('all', { id: '', left: left(rows) }))]);

async function readAndTakeStock({ db, isRepaired }: Setting, id: string): Promise<number> {
  const read = await db.select('stock', leftIn);
  await setStock(db, id, (rows) => (isRepaired ? leftIn(rows) : read) - 1);
  return 200;
}

/** The last of three events makes the order. */
const waitingForWebhook = (polls: number, pauseMs: number): Racing => ({
  steps: ['POST /orders', 'GET /thanks'],
  async serve({ db, process, webhook }, id, step) {
    if (step === 'POST /orders') await db.post(id, '/charges', id).then(() => webhook(id, 'created', 50));
    if (step === 'created') webhook(id, 'charged', 1);
    if (step === 'charged') webhook(id, 'paid', 1);
    if (step === 'paid') await add(db, 'orders', id, { state: 'paid' });
    if (step !== 'GET /thanks') return 200;
    for (let poll = 0; poll < polls; poll += 1) {
      await process.sleep(pauseMs);
      if (await stateOf(db, 'orders', id)) return 200;
    }
    return 500;
  },
});

/** What a browser, a sequence and a reader keep. No snapshot has it. */
const offered = new Map<string, number>();
const readUpTo = new WeakMap<object, number>();
let position = 0;
let payments = 0;
let booked = 0;
const hourMs = 3_600_000;
const firstHourMs = (Math.floor(Date.now() / hourMs) + 48) * hourMs;

function contestedSlot(stateOfLoser: string, statusOfLoser: number): Racing {
  return {
    steps: ['GET /slots', 'POST /bookings'],
    async serve({ db }, id, step) {
      if (step === 'GET /slots') return offered.set(id, await db.select('bookings', ({ size }) => 7 * size)) && 200;
      const slot = offered.get(id);
      const hasWon = await add(db, 'slots', id, {}, `${slot}`);
      await add(db, 'bookings', id, { slot, state: hasWon ? 'booked' : stateOfLoser });
      return hasWon ? 201 : statusOfLoser;
    },
  };
}

function hourFromView(table: string, column = 'start'): Racing {
  return {
    steps: ['GET /hours', `POST /${table}`],
    async serve({ db, isRepaired }, id, step) {
      if (step === 'GET /hours') return offered.set(id, await db.select('free_hours', () => booked)) && 200;
      const start = new Date(firstHourMs + (offered.get(id) ?? 0) * hourMs).toISOString();
      const key = isRepaired ? start : id;
      const book = (rows: Rows): boolean =>
        !rows.has(key) && Boolean(rows.set(key, { id, [column]: start })) && ++booked > 0;
      return (await db.write(id, [`INSERT ${table}`, book])) ? 201 : 409;
    },
  };
}

export const customers = {
  'team without an owner': {
    async serve({ db, isRepaired }, id) {
      if (!(await add(db, 'teams', id)) && !isRepaired) return 409;
      await add(db, 'members', id);
      return 201;
    },
  },
  'invitation stays open': {
    steps: ['POST /invitations', 'POST /accept/:id'],
    async serve({ db, isRepaired, fresh }, id, step) {
      if (step === 'POST /invitations') return add(db, 'invitations', id, { state: 'open' }).then(() => 201);
      if ((await stateOf(db, 'invitations', id)) !== 'open') return 400;
      await add(db, 'members', id, {}, isRepaired ? id : fresh());
      await move(db, 'invitations', id, 'used');
      return 200;
    },
  },
  'invitation is deleted first': {
    steps: ['POST /invitations', 'POST /accept/:id'],
    async serve({ db, isRepaired }, id, step) {
      if (step === 'POST /invitations') return add(db, 'invitations', id).then(() => 201);
      if (!(await db.write(id, ['DELETE invitations', (rows) => rows.delete(id)])) && !isRepaired) return 404;
      return add(db, 'members', id).then(() => 200);
    },
  },
  'each click bills': {
    steps: ['POST /drafts', 'POST /confirm/:id'],
    serve: ({ db, isRepaired, fresh }, id, step) =>
      (step === 'POST /drafts' ? add(db, 'drafts', id) : add(db, 'bills', id, {}, isRepaired ? id : fresh())).then(
        () => 200,
      ),
  },
  // It is right for a customer who comes back, but the first try has charged already.
  'charge, then order': {
    serve: ({ db }, id) => db.post(id, '/charges', id).then(() => add(db, 'orders', id).then(() => 201)),
  },
  'order on the page of thanks': {
    steps: ['POST /pay', 'GET /thanks'],
    thinksMs: 300,
    async serve({ db, webhook, isRepaired }, id, step) {
      if (step === 'POST /pay') await db.post(id, '/charges', id).then(() => webhook(id, 'paid', 50));
      else if (step === 'GET /thanks' || isRepaired) await add(db, 'orders', id);
      return 200;
    },
  },
  // The payment has a row, but that buys nothing.
  'credits on the page of thanks': {
    steps: ['POST /pay', 'GET /thanks'],
    async serve({ db, isRepaired }, id, step) {
      if (step === 'POST /pay') await db.post(id, '/charges', id).then(() => add(db, 'payments', id));
      if (step === 'GET /thanks' || isRepaired) await add(db, 'credits', id, { amount: 100 });
      return 200;
    },
  },
  'order after its payment': {
    steps: ['POST /pay', 'POST /orders'],
    async serve({ db, isRepaired }, id, step) {
      if (step === 'POST /pay') await db.post(id, '/charges', id).then(() => add(db, 'payments', id));
      if (step === 'POST /orders' || isRepaired) await add(db, 'orders', id);
      return 200;
    },
  },
  'lost response means failed': {
    async serve({ db, isRepaired }, id) {
      const charge = (): Promise<string> => db.post(id, '/charges', id).then(() => 'paid');
      await add(db, 'orders', id, { state: await charge().catch(() => (isRepaired ? charge() : 'failed')) });
      return 202;
    },
  },
  'late news of a decline': {
    steps: ['POST /orders', 'POST /pay'],
    mayDecline: true,
    async serve({ db, webhook, isRepaired }, id, step) {
      if (step === 'POST /orders') return add(db, 'orders', id, { state: 'new' }).then(() => 201);
      if (step !== 'POST /pay') return move(db, 'orders', id, step, isRepaired ? 'paid' : undefined).then(() => 200);
      const isPaid = await db.post(id, '/charges', id);
      webhook(id, isPaid ? 'paid' : 'past_due', 50);
      return isPaid ? 200 : 402;
    },
  },
  'declines are stored': {
    mayDecline: true,
    async serve({ db, fresh, isRepaired }, id) {
      await stateOf(db, 'orders', id);
      if (await db.post(id, '/charges', id)) return add(db, 'orders', id, { state: 'paid' }).then(() => 201);
      await add(db, 'payments', id, { state: 'declined' }, fresh());
      if (!isRepaired) await add(db, 'bills', id, { state: 'open' });
      return 402;
    },
  },
  'thanks polls for its webhook': waitingForWebhook(10, 100),
  'thanks sleeps for its webhook': waitingForWebhook(1, 2500),
  'declined for good': {
    mayDecline: true,
    async serve({ db, isRepaired }, id) {
      const isPaid = await db.post(id, '/charges', id);
      if (isPaid || !isRepaired) await add(db, 'orders', id, { state: isPaid ? 'paid' : 'failed' });
      return isPaid ? 201 : 402;
    },
  },
  // Every other webhook comes so early that the two would meet by chance.
  'webhook beside the browser': {
    steps: ['POST /orders', 'GET /thanks'],
    seed: seedStock,
    async serve({ db, webhook, isRepaired }, id, step) {
      if (step === 'POST /orders') {
        await add(db, 'orders', id, { state: 'new' });
        await db.post(id, '/charges', id).then(() => webhook(id, 'paid', ++payments % 2 === 0 ? 1 : 300));
      } else if ((await stateOf(db, 'orders', id)) === 'new')
        if ((await move(db, 'orders', id, 'paid', 'paid')) || !isRepaired)
          await setStock(db, id, (rows) => leftIn(rows) - 1);
      return 200;
    },
  },
  'webhook inside its step': {
    seed: seedStock,
    async serve({ db, webhook, isRepaired }, id, event) {
      if (event === '') {
        await db.post(id, '/charges', id).then(() => webhook(id, 'paid', 300));
        await add(db, 'payments', id);
      }
      if ((await stateOf(db, 'orders', id)) === 'paid') return 200;
      if ((await move(db, 'orders', id, 'paid', 'paid')) || !isRepaired)
        await setStock(db, id, (rows) => leftIn(rows) - 1);
      return 200;
    },
  },
  'hour from a view': hourFromView('appointments'),
  'hour in a column of any name': hourFromView('appointments', 'beginn'),
  'hour of a visit': hourFromView('visits'),
  'slot from an earlier step': {
    steps: ['GET /slots', 'POST /bookings'],
    async serve({ db, isRepaired }, id, step) {
      if (step === 'GET /slots') return offered.set(id, await db.select('bookings', ({ size }) => 7 * size)) && 200;
      const slot = offered.get(id);
      return (await add(db, 'bookings', id, { slot }, isRepaired ? `${slot}` : id)) ? 201 : 409;
    },
  },
  // These two are right: the second customer has a row with that slot, but hasn't got it.
  'waiting list': contestedSlot('waiting', 201),
  'refusal is stored': contestedSlot('booked', 409),
  'cursor skips a late commit': {
    pollsAtMs: [0],
    async serve({ db }, id) {
      await add(db, 'messages', id, { position: await db.select('sequence', () => ++position, id) });
      return 201;
    },
    async poll({ db, process, isRepaired }) {
      const isNew = (row: Row): boolean =>
        isRepaired ? !readUpTo.has(row) : Number(row['position']) > (readUpTo.get(process) ?? 0);
      for (const row of await db.select('messages', (rows) => [...rows.values()].filter(isNew))) {
        await add(db, 'bookings', String(row['id']));
        readUpTo.set(isRepaired ? row : process, Number(row['position']));
      }
    },
  },
  'webhooks of two customers': {
    seed: seedStock,
    async serve(setting, id, event) {
      if (event !== '') return readAndTakeStock(setting, id);
      await setting.db.post(id, '/labels', id).then(() => setting.webhook(id, 'shipped', 50));
      return 202;
    },
  },
  'jobs of two customers': {
    seed: seedStock,
    serve: ({ db }, id) => db.publish(id).then(() => 202),
    consume: readAndTakeStock,
  },
  // The queue is a table beside the orders.
  'job before its row': {
    pollsAtMs: [0],
    async serve({ db, isRepaired }, id) {
      if (isRepaired) await add(db, 'orders', id, { state: 'new' });
      await add(db, 'tasks', id, { state: 'new' });
      await (isRepaired ? move(db, 'orders', id, 'placed') : add(db, 'orders', id, { state: 'placed' }));
      return 201;
    },
    async poll({ db }) {
      const isNew = (row: Row): boolean => row['state'] === 'new';
      for (const row of await db.select('tasks', (rows) => [...rows.values()].filter(isNew))) {
        const id = String(row['id']);
        if ((await move(db, 'tasks', id, 'done', 'done')) && (await stateOf(db, 'orders', id)) !== undefined)
          await db.post(id, '/receipts', id);
      }
    },
  },
  // It is right: the job needs nothing that its step writes later.
  'job beside another table': {
    serve: ({ db }, id) => db.publish(id).then(() => add(db, 'orders', id).then(() => 201)),
    consume: ({ db, process }, id) => process.sleep(30).then(() => add(db, 'labels', id)),
  },
  // Its queue has no timer. The repair lets each job take along those that were dropped before it.
  'job is dropped': {
    serve: ({ db }, id) => add(db, jobs, id, { state: 'new' }).then(() => db.publish(id).then(() => 202)),
    async consume({ db, isRepaired }, id) {
      const waiting = await db.select(jobs, (rows) => [...rows.keys()], id);
      for (const one of isRepaired ? waiting : [id])
        await db
          .post(one, '/receipts', one)
          .then(() => db.write(one, [`DELETE ${jobs}`, (rows) => rows.delete(one)]))
          .catch(() => undefined);
    },
  },
} as const satisfies Record<string, Racing>;
