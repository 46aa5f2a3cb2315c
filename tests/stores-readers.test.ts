/** What the explorer sees of a change in a real store, and what the application sees of ageing. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { mysql } from '../harness/stores/mysql/index.ts';
import { redis } from '../harness/stores/redis/index.ts';
import { hasMariadb, startMysql } from './protocols/mysql/server.ts';
import { findPostgresql, freePort } from './test-support/postgresql.ts';
import { hasRedis, serveRedis } from './test-support/redis.ts';
import { open, openPostgres, textsOf } from './test-support/store-readers.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

describe.runIf(findPostgresql() !== undefined)('PostgreSQL', () => {
  it('shows how far a number has moved, whatever its type and its key', async () => {
    const types = { a: 'money', b: 'amount', c: 'text', d: 'numeric', e: 'jsonb' };
    const { effectsOf } = await openPostgres(
      'create domain amount as numeric(12, 2)',
      "create type time_of_day as enum ('morning', 'evening')",
      `create table wallets (id int primary key, slot time_of_day, ${Object.entries(types).map((one) => one.join(' '))})`,
      `insert into wallets values (1, 'morning', 90, 90, '90', 12345678901234567890.12, '{"n": "90"}')`,
      "create table bare (name text, n int); insert into bare values ('ann', 90), ('bob', 80)",
    );
    const debit = `update wallets set a = a - '10.5', b = b - 10, c = '80', d = d - 0.01, e = '{"n": "80"}', slot = 'evening'`;
    expect(await effectsOf(debit)).toEqual(['wallets changed a=-10.5 b=-10 c=-10 d=-0.01 e.n=-10 slot=evening']);
    expect(await effectsOf("update bare set n = n - 10 where name = 'ann'")).toEqual(['bare changed n=-10']);
  });

  it('is aged by a key of any type, and no trigger fires', async () => {
    const { run, age, unaged } = await openPostgres(
      'create table orders (day date, name text, at timestamptz, primary key (day, name)); create table fired (n int)',
      'create function fire() returns trigger language plpgsql as $$ begin insert into fired values (1); return new; end $$',
      'create trigger fire after update on orders for each row execute function fire()',
    );
    expect(
      await age("insert into orders values (current_date, E'o''\\\\', now()), (current_date, 'old', '2001-01-01')"),
    ).toBe(1);
    const seen =
      "select count(*)::int as aged, (select count(*)::int from fired) as fired from orders where at between now() - interval '2 h' and now() - interval '59 min'";
    expect(await run(seen)).toEqual([{ aged: 1, fired: 0 }]);
    await run('alter table orders enable always trigger fire');
    expect(await age("insert into orders values (current_date, 'watched', now())")).toBe(0);
    expect(unaged?.()).toEqual(['orders']);
    expect(await run(seen)).toEqual([{ aged: 1, fired: 0 }]);
  });

  it('shows times as offsets, whatever its zone is and however often they were aged', async () => {
    const { run, reader, changesOf, effectsOf } = await openPostgres(
      "set timezone = 'Asia/Tokyo'; create table plans (id int primary key, made timestamp, ends timestamp, due date, held timestamptz)",
    );
    const changes = await changesOf(async () => {
      const insert =
        "insert into plans values (1, now(), now() + '7 days', (now() at time zone 'UTC')::date + 7, now() + '2 h')";
      const added = await changesOf(() => run(`set timezone = 'Asia/Tokyo'; ${insert}`));
      expect([await reader.age(added), await reader.age(added)]).toEqual([1, 1]);
      await run("update plans set held = held + '2 h'");
    });
    expect(textsOf(changes)).toEqual(['plans due=+7d ends=+7d held=+4h id=* made=*']);
    expect(await effectsOf("update plans set ends = ends + '1 month', made = now()")).toEqual([
      'plans changed ends=+30d',
    ]);
  });
});

it.runIf(hasMariadb())(
  'MariaDB shows invisible columns and no sequence, and is aged only without triggers',
  async () => {
    const [port, directory] = [await freePort(), temporaryDirectory()];
    const stop = await startMysql(port, directory.path);
    onTestFinished(() => stop().then(directory.remove));
    const { run, effectsOf, age } = await open(mysql, port, [
      'create sequence numbers nocache',
      'create table orders (a binary(2), b varchar(9) collate utf8mb4_unicode_ci, c bigint, made datetime, cents decimal(9, 2) invisible default 5, primary key (a, b, c))',
    ]);
    expect(await effectsOf('select nextval(numbers)')).toEqual([]);
    expect(
      await age(
        "insert into orders values (x'ff00', 'ü', 9007199254740993, now()), (x'ff00', 'ü', 9007199254740992, '2001-01-01')",
      ),
    ).toBe(1);
    expect(await effectsOf('update orders set cents = cents + 1 limit 1')).toEqual(['orders changed cents=+1']);
    await run('create trigger watch before update on orders for each row set new.cents = 0');
    expect(await age("insert into orders values ('ab', 'b', 1, now())")).toBe(0);
  },
);

it.runIf(hasRedis())('Redis shows scores, and a stream that a script writes', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { effectsOf } = await open(redis, port, []);
  expect(await effectsOf('zincrby', 'ranks', 10, 'ann')).toEqual(['db/ranks score=10 value=ann']);
  expect(await effectsOf('zincrby', 'ranks', 10, 'ann')).toEqual(['db/ranks changed score=+10']);
  const script = "redis.call('xadd', KEYS[1], 'maxlen', 0, '*', 'a', 1)";
  for (const _ of [1, 2]) expect(await effectsOf('eval', script, 1, 'events')).toEqual(['db/events']);
  expect(await effectsOf('ping')).toEqual([]);
  expect(await effectsOf('acl', 'setuser', 'default', '-@scripting')).toEqual([]);
  expect(await effectsOf('hset', 'points', 'ann', 5)).toEqual(['db/points ann=5']);
});

it.runIf(hasRedis())('Redis tells records from keys that expire, and leaves out those that expire soon', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { run, changesOf, notCompared } = await open(redis, port, []);
  const changes = await changesOf(async () => {
    await run('eval', "redis.call('hset', 'order:1', 'a', 1); redis.call('set', 'raw\\255', 1)", 0);
    await run('set', 'order:2', 'paid', 'ex', 3600);
    await run('set', 'lock:1', 'held', 'ex', 59);
  });
  expect(changes.map(({ kind, table }) => `${kind} ${table}`).sort()).toEqual([
    'cache db/order:*',
    'rows db/order:*',
    expect.stringMatching(/^rows db.(raw|\*)/),
  ]);
  expect(notCompared?.()).toMatchObject([{ name: 'db/lock:*' }]);
  await run('expire', 'order:2', 59);
  expect(await changesOf(() => run('expire', 'order:2', 3600))).toEqual([]);
});
