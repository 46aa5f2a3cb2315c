/** What the client claims, compared with what the server did. */
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../../drivers/test-support/index.ts';
import { cutter } from '../../../../tests/test-support/cutter.ts';
import { freePort } from '../../../../tests/test-support/postgresql.ts';
import { askRedis, hasRedis, serveRedis } from '../../../../tests/test-support/redis.ts';
import { performWorkloads } from '../../../../tests/test-support/workload-calls.ts';
import { type Redis, redis } from './index.ts';
import { scripts } from './scripts.ts';
import { insideOf } from './session.ts';

const client = redis();
const context = {
  workload: 'any',
  options: {},
  signal: new AbortController().signal,
  library: (name: string) => import(name),
};

type Work = (redis: Redis) => Promise<unknown>;

test.skipIf(!hasRedis())('claims only what the server did', async () => {
  const port = await freePort();
  await serveRedis(port);
  const open = async (through: number): Promise<Redis> => {
    const session = await client.connect(
      { node: 'redis', url: '', host: '127.0.0.1', port: through, nodes: [] },
      context,
    );
    onTestFinished(() => client.close?.(session) as undefined);
    return session;
  };
  /** The claim, as the thread of clients makes it, and the members that are there afterwards. */
  const judge = async (session: Redis, work: Work): Promise<string> => {
    await askRedis(port, 'del', 'done');
    const operation = client.forOperation?.(session) ?? session;
    const claim = await work(operation).then(
      () => 'ok',
      (error: unknown) => (client.isRefusal?.(error, operation) === true ? 'fail' : 'info'),
    );
    return `${claim} ${await askRedis(port, 'smembers', 'done')}`.trim();
  };

  const add: Work = (db) => db.sadd('done', 1);
  const proxy = await cutter(port);
  for (const [at, expected] of [
    ['request', 'info'],
    ['response', 'info 1'],
  ] as const) {
    const session = await open(proxy.port);
    Object.assign(proxy.cut, { at, after: 0, requests: 0 });
    expect(await judge(session, add), `${at} lost`).toBe(expected);
    expect(client.isOpen?.(session)).toBe(false);
    expect(await judge(session, add), 'no connection is left').toBe('fail');
    Object.assign(proxy.cut, { after: Number.POSITIVE_INFINITY });
  }

  const session = await open(port);
  const cases: readonly (readonly [string, string, Work])[] = [
    ['a command', 'ok 1', add],
    ['a command of the wrong type', 'fail', (db) => db.sadd('text', 1)],
    ['an error after something was done', 'info 1', (db) => add(db).then(() => db.sadd('text', 1))],
    [
      'an error in a script',
      'info 1',
      (db) => db.eval("redis.call('sadd', 'done', 1) redis.call('sadd', 'text', 1)", 0),
    ],
    [
      'an error that a script makes up',
      'info 1',
      (db) => db.call('EVAL', "redis.call('sadd', 'done', 1) return redis.error_reply('BUSY but stored')", 0),
    ],
    ['an error in a transaction', 'info 1', (db) => db.multi(['sadd', 'done', 1], ['sadd', 'text', 1])],
    ['a transaction that the server discards', 'fail', (db) => db.multi(['sadd', 'done', 1], ['nonsense'])],
  ];
  await askRedis(port, 'set', 'text', 'x');
  for (const [name, expected, work] of cases) expect(await judge(session, work), name).toBe(expected);

  const settings: readonly (readonly [string, string, string])[] = [
    ['min-replicas-to-write', '1', '0'],
    ['maxmemory', '1', '0'],
  ];
  for (const [setting, refusing, usual] of settings) {
    await askRedis(port, 'config', 'set', setting, refusing);
    expect(await judge(session, add), setting).toBe('fail');
    await askRedis(port, 'config', 'set', setting, usual);
  }
  await askRedis(port, 'replicaof', '127.0.0.1', String(await freePort()));
  expect(await judge(session, add), 'a replica').toBe('fail');
  expect(await judge(session, (db) => db.eval(scripts.use, 1, 'token', 1)), 'a script of ours').toBe('fail');
  await askRedis(port, 'replicaof', 'no', 'one');

  await performWorkloads(client, session, context.library);

  // `ioredis` learns of the end of its socket only in a later turn.
  const ended = await open(port);
  const endsFirst: Work = (db) => {
    insideOf(db).client.stream.end();
    expect(client.isOpen?.(db)).toBe(false);
    return add(db);
  };
  expect(await judge(ended, endsFirst), 'a closed stream').toBe('fail');

  const idle = await open(port);
  await askRedis(port, 'client', 'kill', 'type', 'normal');
  await eventually(() => client.isOpen?.(idle) === false, 'the end of an idle connection');
});

test('refuses an unknown option', () => {
  expect(() => redis({ sentinels: [] } as never)).toThrow(/sentinels/);
});
