/** What the explorer sees of a change in a real store, and what the application sees of ageing. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { mysql } from '../harness/system/stores/mysql/index.ts';
import { postgres } from '../harness/system/stores/postgres/index.ts';
import { redis } from '../harness/system/stores/redis/index.ts';
import { hasMariadb, hasMysql, startMysql } from './protocols/mysql/server.ts';
import { deep } from './test-support/cases.ts';
import { ask, findPostgresql, freePort } from './test-support/postgresql.ts';
import { askRedis, hasRedis, serveRedis } from './test-support/redis.ts';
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

  it('keeps its sessions between looks, and ends them for a DROP that comes meanwhile', async () => {
    const { run, port, read } = await openPostgres('create database acme');
    const sessions = () => ask(port, "select pid from pg_stat_activity where datname = 'acme'");
    await read();
    const first = await sessions();
    await sleep(2500);
    await read();
    expect([first, await sessions()]).toEqual([expect.stringMatching(/^\d+$/), first]);
    await run('drop database acme');
    expect(await sessions()).toBe('');
  });

  it('ends a session that was busy when a copy of the usual database began', async () => {
    const { port, reader, changesOf } = await openPostgres();
    const waiting = (event: string) => ask(port, `select count(*) from pg_stat_activity where wait_event = '${event}'`);
    await ask(port, 'create database other');
    await ask(port, 'create table orders (id int primary key, at timestamptz)');
    const added = await changesOf(() => ask(port, 'insert into orders values (1, now())'));
    const locking = ask(port, 'select from orders for update; select pg_sleep(2)');
    await expect.poll(() => waiting('PgSleep')).toBe('1');
    // It may give up before the lock is free.
    const ageing = reader.age(added).catch(() => 0);
    await expect.poll(() => waiting('transactionid')).toBe('1');
    await ask(port, 'create database copy template postgres', 'other');
    await Promise.all([locking, ageing]);
    expect(await ask(port, 'select id from orders', 'copy')).toBe('1');
  });

  it('shows, ages and saves a database that is made later, and lets the application copy and drop it', async () => {
    const { run, port, read, reader, changesOf, effectsOf } = await openPostgres();
    const inTenant = (sql: string) => ask(port, sql, 'acme');
    const withoutTenant = await reader.save?.();
    const added = await changesOf(async () => {
      await run('create database acme');
      await inTenant('create table payments (id int primary key, at timestamptz, n int)');
      await inTenant('insert into payments values (7, now(), 50)');
    });
    expect(textsOf(added)).toEqual(['acme.payments at=* id=* n=50']);
    expect(await reader.age(added)).toBe(1);
    await expect(withoutTenant?.restore(() => false)).rejects.toThrow('the database acme has been made or dropped');
    await withoutTenant?.discard();

    const saved = await reader.save?.();
    await inTenant('update payments set n = 60');
    await saved?.restore(() => false);
    await saved?.discard();
    expect(await inTenant('select n from payments')).toBe('50');

    // The server refuses both statements while another session stays connected.
    async function whileReading(statement: string): Promise<void> {
      let isDone = false;
      const running = run(statement).finally(() => (isDone = true));
      running.catch(() => undefined);
      while (!isDone) await read();
      await running;
    }
    const copied = await changesOf(() => whileReading('create database copy template acme'));
    expect(textsOf(copied)).toEqual(['copy.payments at=* id=* n=50']);
    const dropped = await changesOf(() => whileReading('drop database acme'));
    expect(textsOf(dropped)).toEqual(['acme.payments removed at=* id=* n=50']);
    const replaced = await changesOf(() => run('drop database copy').then(() => run('create database copy')));
    expect(textsOf(replaced)).toEqual(['copy.payments removed at=* id=* n=50']);
    expect(await effectsOf('select 1')).toEqual([]);
  });

  it('names a table as unread if row-level security would hide its rows', async () => {
    const { port, run, effectsOf } = await openPostgres(
      'create user app; create table orders (n int); create table notes (n int)',
      'alter table orders owner to app; alter table notes owner to app',
      'alter table orders enable row level security, force row level security',
    );
    const owner = await open(postgres, port, [], { POSTGRES_USER: 'app', POSTGRES_DB: 'postgres' });
    const hidden = (name: string) => ({ name, reason: expect.stringContaining('row-level security') });
    expect((await owner.read()).unread).toEqual([hidden('orders')]);
    expect(await owner.effectsOf('insert into notes values (1)')).toEqual(['notes n=1']);
    await run('alter table notes enable row level security, force row level security');
    expect((await owner.read()).unread).toEqual([hidden('orders'), hidden('notes')]);
    // No policy applies to a superuser.
    expect(await effectsOf('insert into orders values (1)')).toEqual(['orders n=1']);
  });

  it('shows a small change of a float, however few digits the server prints', async () => {
    const { effectsOf } = await openPostgres(
      'alter database postgres set extra_float_digits = 0; set extra_float_digits = 0',
      'create table wallets (id int primary key, a real, b float8); insert into wallets values (1, 1234567, 1e15)',
    );
    expect(await effectsOf('update wallets set a = a + 1, b = b + 1')).toEqual(['wallets changed a=+1 b=+1']);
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

describe.each([['MariaDB', hasMariadb()], ...(deep ? [['MySQL', hasMysql()] as const] : [])] as const)(
  '%s',
  (flavour, isThere) => {
    it.runIf(isThere)(
      'shows small changes of a FLOAT, long rows, and columns and databases that come later',
      async () => {
        const port = await freePort();
        const directory = temporaryDirectory();
        const stop = await startMysql(port, directory.path, flavour);
        onTestFinished(() => stop().then(directory.remove));
        const { run, read, changesOf, age } = await open(mysql, port, [
          'create table wallets (id int primary key, balance float, rate float)',
          'create table files (id int primary key, content longblob, n int)',
          'set global max_allowed_packet = 1048576',
        ]);
        async function effectsOf(...statements: string[]): Promise<string[]> {
          // The reader trusts a checksum only after two equal reads.
          await read();
          await read();
          return textsOf(
            await changesOf(async () => {
              for (const statement of statements) await run(statement);
            }),
          );
        }
        expect
          .soft(await effectsOf('insert into wallets values (7, 1234567, 0.1)'))
          .toEqual(['wallets balance=1234567 id=* rate=0.1']);
        expect
          .soft(await effectsOf('update wallets set balance = balance + 1'))
          .toEqual(['wallets changed balance=+1']);

        await run('alter table wallets add bonus int default 0');
        expect.soft(await effectsOf('update wallets set bonus = 5')).toEqual(['wallets changed bonus=+5']);
        await run('alter table wallets rename column bonus to points');
        expect.soft(await effectsOf('update wallets set points = 6')).toEqual(['wallets changed points=+1']);

        // The number of tables stays the same.
        const moved = await effectsOf(
          'drop table wallets',
          'create database acme',
          'create table acme.payments (id int primary key, at datetime, n int)',
          'insert into acme.payments values (8, now(), 50)',
        );
        expect(moved).toEqual(['acme.payments at=* id=* n=50', expect.stringMatching(/^wallets removed/)]);
        expect(await age('insert into acme.payments values (9, now(), 50)')).toBe(1);
        expect(await effectsOf('drop database acme')).toEqual(Array(2).fill('acme.payments removed at=* id=* n=50'));

        // In hexadecimal, this row is longer than `max_allowed_packet`, which holds for new connections.
        await run("insert into files values (1, repeat('x', 600000), 0)");
        const limited = await open(mysql, port, []);
        await limited.read();
        await limited.read();
        expect
          .soft(await limited.effectsOf("update files set content = repeat('y', 600000)"))
          .toEqual(['files changed content=*']);
      },
    );
  },
);

it.runIf(hasRedis())('Redis shows a database that gets its first key later, and one that is flushed', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { changesOf } = await open(redis, port, []);
  expect(textsOf(await changesOf(() => askRedis(port, '-n', '5', 'set', 'paid', '50')))).toEqual(['db/paid value=50']);
  expect(textsOf(await changesOf(() => askRedis(port, '-n', '5', 'flushdb')))).toEqual(['db/paid removed value=50']);
});

it.runIf(hasRedis()).each(['+@scripting', '-@scripting'])(
  'Redis with %s shows bytes that are no UTF-8',
  async (rule) => {
    const port = await freePort();
    await serveRedis(port);
    const { pool, changesOf } = await open(redis, port, []);
    const client = (await pool()).client as Redis;
    await client.call('acl', 'setuser', 'default', rule);
    const bytes = (text: string) => Buffer.from(text, 'latin1');
    const effectsOf = async (command: string, ...words: string[]) =>
      textsOf(await changesOf(() => client.call(command, words.map(bytes))));
    await client.set('plain', 'ü\\');
    expect(await effectsOf('set', 'packed', 'n\xfe')).toEqual(['db/packed value=n\\xfe']);
    expect(await effectsOf('set', 'packed', 'n\xff')).toEqual(['db/packed changed value=n\\xff']);
    expect(await effectsOf('append', 'plain', '!')).toEqual(['db/plain changed value=ü\\!']);
    for (const hex of ['fe', 'ff']) {
      const byte = Buffer.from(hex, 'hex').toString('latin1');
      expect(await effectsOf('hset', 'hash', byte, 'a')).toEqual([expect.stringContaining(`\\x${hex}=a`)]);
      expect(await effectsOf('sadd', 'set', byte)).toEqual([`db/set value=\\x${hex}`]);
      expect(await effectsOf('zadd', 'ranks', '1.5', byte)).toEqual([`db/ranks score=1.5 value=\\x${hex}`]);
      expect(await effectsOf('rpush', 'list', byte)).toEqual([`db/list value=\\x${hex}`]);
      expect(await effectsOf('set', `key${byte}`, 'a')).toEqual([`db/key\\x${hex} value=a`]);
    }
    expect(await effectsOf('xadd', 'events', '*', '\xff', '\xfe')).toEqual(['db/events']);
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
