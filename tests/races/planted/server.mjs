// Planted races and their repairs. RACE=<name> plants one, RACE=<name>:repaired repairs it, and RACE=all plants all.
// Whatever RACE doesn't name is repaired. POOL sets the size of the connection pool. See README.md.
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import pg from 'pg';

const { DATABASE_URL, REDIS_URL, PROVIDER_URL, RACE = 'all', POOL = 10, PORT = 8000, HOST = '127.0.0.1' } = process.env;
const [chosen, variant = 'planted'] = RACE.split(':');
const has = (race) => chosen === 'all' || (chosen === race && variant === 'planted');
const pool = new pg.Pool({ connectionString: DATABASE_URL, max: Number(POOL) }).on('error', () => {});
const redis = new Redis(REDIS_URL).on('error', () => {});
const rowsOf =
  (client) =>
  async (text, ...values) =>
    (await client.query(text, values)).rows;
const sql = rowsOf(pool);

async function transaction(work, isolation = 'read committed') {
  const client = await pool.connect();
  const ignore = () => {};
  client.on('error', ignore);
  try {
    await client.query(`begin isolation level ${isolation}`);
    const result = await work(rowsOf(client));
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback').catch(ignore);
    throw error;
  } finally {
    client.off('error', ignore).release();
  }
}

async function provider(path, body) {
  const response = await fetch(PROVIDER_URL + path, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  await response.text();
  if (!response.ok) throw new Error(`provider: ${response.status}`);
}

async function withRedisLock(key, work) {
  const token = randomUUID();
  while ((await redis.set(key, token, 'PX', 30_000, 'NX')) === null) await sleep(20);
  try {
    return await work();
  } finally {
    await redis.eval("if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) end", 1, key, token);
  }
}

let queue = Promise.resolve();
function withMutex(work) {
  queue = queue.catch(() => {}).then(work);
  return queue;
}

const routes = {
  // Set-up: one of each thing, under the given id.
  async '/setup'({ id }) {
    await transaction(async (q) => {
      await q('insert into shows values ($1, 1)', id);
      await q("insert into accounts values ($1, 100), ($1 || '-2', 100)", id);
      await q("insert into orders values ($1, 'pending')", id);
      await q("insert into doctors values ($1, 'ann', true), ($1, 'bob', true)", id);
      await q('insert into products values ($1, 10)', id);
      await q("insert into jobs (name, state) values ($1, 'manual')", id);
    });
    return 201;
  },
  // 1 signup: check, then insert. Repair: a unique index. `signup:500` has the index, and doesn't catch its error.
  async '/signup'({ id }) {
    if ((await sql('select from users where email = $1', id)).length > 0) return 409;
    return sql('insert into users (email) values ($1)', id).then(
      () => 201,
      (error) => (error.code === '23505' && variant !== '500' ? 409 : Promise.reject(error)),
    );
  },
  // 2 seat: two customers after the last seat. Repair: FOR UPDATE.
  '/book': ({ id, customer }) =>
    transaction(async (q) => {
      const [show] = await q(`select capacity from shows where id = $1${has('seat') ? '' : ' for update'}`, id);
      const [{ count }] = await q('select count(*)::int from bookings where show_id = $1', id);
      if (count >= show.capacity) return 409;
      await q('insert into bookings (show_id, customer) values ($1, $2)', id, customer);
      return 201;
    }),
  // 3 deposit: a lost update. Repair: an atomic UPDATE.
  '/deposit': ({ id, amount }) =>
    transaction(async (q) => {
      const [{ balance }] = await q('select balance from accounts where id = $1', id);
      await q('insert into entries (account_id, amount) values ($1, $2)', id, amount);
      if (has('deposit')) await q('update accounts set balance = $2 where id = $1', id, balance + amount);
      else await q('update accounts set balance = balance + $2 where id = $1', id, amount);
      return 200;
    }),
  // 4 cancel: against the payment's webhook. Repair: an optimistic version; the loser gets 409 and is to try again.
  '/cancel': ({ id }) => move(id, { pending: 'cancelled', paid: 'refunded' }),
  '/webhooks/paid': ({ id }) => move(id, { pending: 'paid', cancelled: 'refunded' }),
  // 5 oncall: write skew. Repair: SERIALIZABLE with retry.
  async '/leave'({ id, name }) {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await transaction(
          async (q) => {
            if ((await q('select from doctors where ward = $1 and on_call', id)).length < 2) return 409;
            await q('update doctors set on_call = false where ward = $1 and name = $2', id, name);
            return 200;
          },
          has('oncall') ? 'repeatable read' : 'serializable',
        );
      } catch (error) {
        if (error.code !== '40001' || attempt === 10) throw error;
        await sleep(10 * attempt);
      }
    }
  },
  // 6 coupon: credited twice. Repair: an advisory lock.
  '/redeem': ({ id }) =>
    transaction(async (q) => {
      if (!has('coupon')) await q('select pg_advisory_xact_lock(hashtext($1))', id);
      if ((await q('select from redemptions where code = $1', id)).length > 0) return 409;
      await q('update accounts set balance = balance + 5 where id = $1', id);
      await q('insert into redemptions (code, account_id) values ($1, $1)', id);
      return 200;
    }),
  // 7 pay: a double click charges twice, and the database looks right. Repair: a Redis lock that spins.
  '/pay'({ id }) {
    const pay = async () => {
      if ((await sql('select state from orders where id = $1', id))[0].state !== 'pending') return 200;
      await provider('/charges', { order: id, amount: 10 });
      const won = await sql("update orders set state = 'paid' where id = $1 and state = 'pending' returning id", id);
      if (won.length === 0 && variant === 'refunds') await provider('/refunds', { order: id, amount: 10 });
      return 200;
    };
    return has('pay') || variant === 'refunds' ? pay() : withRedisLock(`lock:${id}`, pay);
  },
  // 8 job: two pollers take one job. Repair: a mutex in the process.
  '/jobs': ({ id }) => sql('insert into jobs (name) values ($1)', `mail-${id}`).then(() => 202),

  // The rest are traps for a scheduler and its judge.
  // counter: GET, then SET, on the one Redis connection that all requests share. Repair: INCR.
  async '/count'({ id }) {
    if (has('counter')) await redis.set(`count:${id}`, Number(await redis.get(`count:${id}`)) + 1);
    else await redis.incr(`count:${id}`);
    return 200;
  },
  // cache: a reader puts back a stale price. Repair: it holds the row while it fills the cache.
  async '/price'({ id }) {
    if ((await redis.get(`price:${id}`)) !== null) return 200;
    return transaction(async (q) => {
      const [{ price }] = await q(`select price from products where id = $1${has('cache') ? '' : ' for share'}`, id);
      await redis.set(`price:${id}`, price, 'EX', 3600);
      return 200;
    });
  },
  async '/reprice'({ id }) {
    await sql('update products set price = 20 where id = $1', id);
    await redis.del(`price:${id}`);
    return 200;
  },
  // claim: writes its name and reads it back, so the race needs two preemptions. Repair: a conditional UPDATE.
  async '/claim'({ id }) {
    const me = randomUUID();
    if ((await sql('select from jobs where name = $1 and owner is null', id)).length === 0) return 409;
    await sql(
      `update jobs set owner = $2 where name = $1 and ${has('claim') ? "state = 'manual'" : 'owner is null'}`,
      id,
      me,
    );
    if ((await sql("select from jobs where name = $1 and owner = $2 and state = 'manual'", id, me)).length === 0)
      return 409;
    await sql("update jobs set state = 'done' where name = $1", id);
    await provider('/mails', { job: id });
    return 200;
  },
  // deadlock: the victim gets 500 and has no effect. Repair: one order of locks.
  '/transfer': ({ from, to }) =>
    transaction(async (q) => {
      const moves = [
        [from, -10],
        [to, 10],
      ];
      if (!has('deadlock')) moves.sort(([a], [b]) => (a < b ? -1 : 1));
      for (const [id, amount] of moves) await q('update accounts set balance = balance + $2 where id = $1', id, amount);
      return 200;
    }),
};

const move = (id, next) =>
  transaction(async (q) => {
    const [{ state, version }] = await q('select state, version from orders where id = $1', id);
    if (next[state] === undefined) return 200;
    const update = 'update orders set state = $2, version = $3 + 1 where id = $1';
    const changed = await q(
      `${update}${has('cancel') ? '' : ' and version = $3'} returning id`,
      id,
      next[state],
      version,
    );
    if (changed.length === 0 && variant === 'logs') await q('insert into conflicts (order_id) values ($1)', id);
    if (changed.length === 0) return 409;
    if (next[state] === 'refunded') await q('insert into refunds (order_id) values ($1)', id);
    return 200;
  });

async function work() {
  const [job] = await sql("select id, name from jobs where state = 'new' order by id limit 1");
  if (job === undefined) return;
  await sql("update jobs set state = 'running' where id = $1", job.id);
  await provider('/mails', { job: job.name });
  await sql("update jobs set state = 'done' where id = $1", job.id);
}
// The two poll in turns, 100 ms apart, so that they rarely meet by chance.
async function poll(phaseMs) {
  for (;;) {
    await sleep(200 - ((Date.now() + phaseMs) % 200));
    await (has('job') ? work() : withMutex(work)).catch((error) => console.error(error.message));
  }
}

const index = has('signup')
  ? 'drop index if exists one_email'
  : 'create unique index if not exists one_email on users (email)';
while (!(await sql(index).catch(() => false))) await sleep(200);
for (const phaseMs of [0, 100]) void poll(phaseMs);
http
  .createServer(async (request, response) => {
    let status;
    try {
      let body = '';
      for await (const chunk of request) body += chunk;
      status = request.url === '/health' ? 200 : ((await routes[request.url]?.(JSON.parse(body || '{}'))) ?? 404);
    } catch (error) {
      console.error(error.message);
      status = 500;
    }
    response.writeHead(status).end();
  })
  .listen(Number(PORT), HOST);
