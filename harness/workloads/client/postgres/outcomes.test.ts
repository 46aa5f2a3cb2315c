/**
 * What the client claims, compared with what the server did. "It failed" for something that happened would be the worst
 * mistake: the checkers would blame the database for data that nobody wrote.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import path from 'node:path';
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../../drivers/test-support/index.ts';
import { cutter } from '../../../../tests/test-support/cutter.ts';
import {
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from '../../../../tests/test-support/postgresql.ts';
import { performWorkloads } from '../../../../tests/test-support/workload-calls.ts';
import { type Postgres, postgres } from './index.ts';

const client = postgres({ isolation: 'serializable' });
const signal = new AbortController().signal;
const context = { workload: 'any', options: {}, signal, library: (name: string) => import(name) };

type Work = (db: Postgres) => Promise<unknown>;

/** As the thread of clients does it. */
async function claimOf(session: Postgres, work: Work): Promise<string> {
  const operation = client.forOperation?.(session) ?? session;
  try {
    await work(operation);
    return 'ok';
  } catch (error) {
    return client.isRefusal?.(error, operation) === true ? 'fail' : 'info';
  }
}

const transfer: Work = (db) =>
  db.transaction(async (tx) => {
    await tx.one('select count(*) from done');
    await tx.query('insert into done values (1)');
    await tx.query('insert into done values (2)');
  });

test.skipIf(findPostgresql() === undefined)('claims only what the server did', async () => {
  const [port, directory] = [await freePort(), await postgresDirectory()];
  const data = path.join(directory, 'data');
  await createDatabase(data);
  await serveDatabase(data, port);
  const admin = new pg.Client({ host: '127.0.0.1', port, user: 'postgres' });
  await admin.connect();
  onTestFinished(() => admin.end());
  await admin.query(`
    create table done (id int primary key, parent int references done deferrable initially deferred);
    create procedure twice() language plpgsql as $$ begin insert into done values (1); commit; insert into done values (1); end $$`);

  const open = async (through = port): Promise<Postgres> => {
    const place = { node: 'db', url: '', host: '127.0.0.1', port: through, nodes: [] };
    const session = await client.connect(place, context);
    onTestFinished(() => client.close?.(session) as Promise<void>);
    return session;
  };
  /** The claim, and the rows that are there afterwards. */
  const judge = async (session: Postgres, work: Work): Promise<string> => {
    await admin.query('truncate done');
    const claim = await claimOf(session, work);
    const { rows } = await admin.query('select id from done order by id');
    return [claim, ...rows.map(({ id }) => id)].join(' ');
  };

  const proxy = await cutter(port);
  const cutAt = async (at: 'request' | 'response', after: number, work: Work): Promise<string> => {
    Object.assign(proxy.cut, { at, after: Number.POSITIVE_INFINITY });
    const session = await open(proxy.port);
    Object.assign(proxy.cut, { after, requests: 0 });
    const judged = await judge(session, work);
    expect(client.isOpen?.(session)).toBe(false);
    return judged;
  };
  // begin, select, insert, insert, commit
  for (const moment of [0, 1, 2, 3]) {
    expect(await cutAt('request', moment, transfer), `before request ${moment}`).toBe('fail');
    expect(await cutAt('response', moment, transfer), `response ${moment} lost`).toBe('fail');
  }
  expect(await cutAt('request', 4, transfer), 'before COMMIT').toBe('info');
  expect(await cutAt('response', 4, transfer), 'response to COMMIT lost').toBe('info 1 2');
  const insert: Work = (db) => db.query('insert into done values (1)');
  expect(await cutAt('request', 0, insert)).toBe('info');
  expect(await cutAt('response', 0, insert)).toBe('info 1');

  const session = await open();
  const cases: readonly (readonly [string, string, Work])[] = [
    ['a transaction', 'ok 1 2', transfer],
    ['an error of a lone statement', 'fail', (db) => db.query('insert into done values (1), (1)')],
    ['an error at the commit of a lone statement', 'fail', (db) => db.query('insert into done values (1, 7)')],
    ['an error at COMMIT', 'fail', (db) => db.transaction((tx) => tx.query('insert into done values (1, 7)'))],
    [
      'an error inside of a transaction',
      'fail',
      (db) => db.transaction((tx) => tx.query('insert into done values (1), (1)')),
    ],
    ['a row that is missing', 'fail', (db) => db.transaction((tx) => tx.one('delete from done returning id'))],
    [
      'the commit of a failed transaction',
      'fail',
      (db) =>
        db.transaction(async (tx) => void (await tx.query('insert into done values (1), (1)').catch(() => undefined))),
    ],
    [
      'an error after something was done',
      'info 1',
      async (db) => {
        await db.query('insert into done values (1)');
        await db.query('insert into done values (1)');
      },
    ],
    ['a procedure that commits', 'info 1', (db) => db.query('call twice()')],
    [
      'several statements',
      'info 1',
      (db) => db.query('insert into done values (1); commit; insert into done values (1)'),
    ],
    [
      'a commit of one’s own',
      'info 1',
      (db) =>
        db.transaction(async (tx) => {
          await tx.query('insert into done values (1)');
          await tx.query('/* now */ commit');
          await tx.query('insert into done values (1)');
        }),
    ],
    [
      'a commit behind nested comments',
      'info 1',
      (db) =>
        db.transaction(async (tx) => {
          await tx.query('insert into done values (1)');
          await tx.query('/* a /* b */ */ commit');
          await tx.query('insert into done values (1)');
        }),
    ],
    [
      'an error of other code',
      'info',
      (db) =>
        db.transaction(async (tx) => {
          await tx.query('insert into done values (1)');
          throw new Error('the payment service did not answer');
        }),
    ],
    [
      'a statement for later',
      'fail',
      async (db) => {
        void new Promise(setImmediate).then(() => db.query('insert into done values (1)')).catch(() => undefined);
        await db.transaction((tx) => tx.query('nonsense'));
      },
    ],
    [
      'a statement beside its transaction',
      'info',
      (db) => db.transaction(() => db.query('insert into done values (1)')),
    ],
  ];
  for (const [name, expected, work] of cases) expect(await judge(session, work), name).toBe(expected);
  expect(client.isOpen?.(session)).toBe(true);

  await performWorkloads(client, session, context.library);
  const transact = client.workloads?.['append']?.operations['txn'];
  await client.workloads?.['append']?.setup?.(session, { workload: 'append', initial: undefined });
  const value = ['a', 'b'].flatMap((key) => [
    ['append', key, 1],
    ['append', key, 2],
    ['r', key, null],
  ]);
  const result = await transact?.({ f: 'txn', value, process: 1 }, session, context);
  expect(result).toEqual(value.map(([kind, key, written]) => [kind, key, kind === 'r' ? [1, 2] : written]));

  const pidOf = async (db: Postgres): Promise<number> => (await db.one('select pg_backend_pid() as pid'))['pid'];
  const whileItWaits = async (db: Postgres, what: 'terminate' | 'cancel', work: Work): Promise<string> => {
    const pid = await pidOf(db);
    const judged = judge(db, work);
    const isWaiting = async (): Promise<boolean> =>
      (
        await admin.query("select 1 from pg_stat_activity where pid = $1 and wait_event in ('PgSleep', 'SyncRep')", [
          pid,
        ])
      ).rowCount === 1;
    await eventually(isWaiting, 'the statement');
    await admin.query(`select pg_${what}_backend($1)`, [pid]);
    return judged;
  };
  const slow: Work = (db) => db.query('insert into done select 1 from pg_sleep(60)');
  expect(await whileItWaits(session, 'cancel', slow), 'cancelled').toBe('fail');
  expect(await whileItWaits(session, 'terminate', slow), 'its connection was ended').toBe('info');

  const dismissed = await open();
  const isOpenAtGoodbye = await dismissed
    .query('select pg_terminate_backend(pg_backend_pid())')
    .catch(() => client.isOpen?.(dismissed));
  expect(isOpenAtGoodbye).toBe(false);
  expect(await judge(dismissed, insert), 'no connection is left').toBe('fail');

  const idle = await open();
  await admin.query('select pg_terminate_backend($1)', [await pidOf(idle)]);
  await eventually(() => client.isOpen?.(idle) === false, 'the end of an idle connection');

  // The server commits, and then waits for a replica that doesn't exist. A cancelled wait ends with a success.
  const replicated = await open();
  await admin.query('set synchronous_commit to local');
  await admin.query("alter system set synchronous_standby_names to 'nobody'");
  await admin.query('select pg_reload_conf()');
  await eventually(
    async () => (await replicated.one('show synchronous_standby_names'))['synchronous_standby_names'] === 'nobody',
    'the setting',
  );
  expect(await whileItWaits(replicated, 'cancel', insert), 'nobody waited for the replica').toBe('info 1');
});

test('closes a connection whose server says nothing more', async () => {
  const greeting = Buffer.concat([Buffer.from([0x52, 0, 0, 0, 8, 0, 0, 0, 0]), Buffer.from([0x5a, 0, 0, 0, 5, 0x49])]);
  const silent = createServer((socket) =>
    socket.once('data', () => socket.write(greeting)).on('error', () => undefined),
  ).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  onTestFinished(() => void silent.close());
  const { port } = silent.address() as { port: number };
  const session = await postgres().connect({ node: 'db', url: '', host: '127.0.0.1', port, nodes: [] }, context);
  const lost = claimOf(session, (db) => db.query('select 1'));
  await client.close?.(session);
  expect(await lost).toBe('info');
});

test.each([
  [{ isolation: 'snapshot' }, /isolation/],
  [{ databse: 'shop' }, /databse/],
])('refuses %j', (options, message) => {
  expect(() => postgres(options as never)).toThrow(message);
});
