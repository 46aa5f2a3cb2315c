/** An injected serialization failure leaves a real server as a real one would. */
import { execFile, spawnSync } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { createProxyPlane } from '../../../proxy/index.ts';
import { postgres } from '../../../proxy/protocols/postgres/index.ts';
import { lacking } from '../../test-support/needs.ts';
import {
  ask,
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from '../../test-support/postgresql.ts';

const python = '/usr/bin/python3';
const hasPsycopg = (): boolean =>
  spawnSync(python, ['-c', 'import psycopg']).status === 0 ||
  lacking('tests with psycopg', 'apt-get install python3-psycopg');

/** With an empty table `paid`. The first request of this kind that can fail does. */
async function openLink(kind: string, does: 'fail' | 'deadlock' = 'fail') {
  const port = await freePort();
  const data = path.join(await postgresDirectory(), 'data');
  await createDatabase(data);
  await serveDatabase(data, port);
  await ask(port, 'create table paid (id int primary key)');
  const records: TrafficRecord[] = [];
  const plane = createProxyPlane({ protocol: postgres, now: () => 0, onRecord: (record) => records.push(record) });
  onTestFinished(() => plane.close());
  const remove = plane.addRule({
    id: 'conflict',
    decide: ({ command, otherKinds = [], offers }) => {
      if (![command, ...otherKinds].includes(kind) || offers === undefined) return undefined;
      remove();
      return { label: 'failed', does };
    },
  });
  const link = await plane.openEdge({ from: 'shop', to: 'db' }, { host: '127.0.0.1', port });
  const connect = async (): Promise<Client> => {
    const client = new Client({ host: link.host, port: link.port, user: 'postgres' });
    onTestFinished(() => client.end());
    await client.connect();
    return client;
  };
  const ids = (): Promise<string> => ask(port, "select string_agg(id::text, ' ' order by id) from paid");
  return { proxied: link.port, connect, ids, hit: () => records.filter(({ faults }) => faults.length > 0) };
}

const conflict = { code: '40001', message: 'could not serialize access due to concurrent update' };
const deadlock = { code: '40P01', message: 'deadlock detected' };
const simple = { text: 'update paid set id = id + 10' };
const extended = { name: 'move', text: 'update paid set id = id + $1', values: [10] };

describe.skipIf(findPostgresql() === undefined)('an injected conflict', () => {
  it.each([
    ['simple', 'fail', simple, conflict],
    ['extended', 'fail', extended, conflict],
    ['simple', 'deadlock', simple, deadlock],
    ['extended', 'deadlock', extended, deadlock],
  ] as const)('aborts the transaction at a statement of the %s protocol: %s', async (_, does, update, error) => {
    const { connect, ids, hit } = await openLink('UPDATE', does);
    const client = await connect();
    await client.query('begin; insert into paid values (1)');
    await expect(client.query(update)).rejects.toMatchObject(error);
    await expect(client.query('select 1')).rejects.toMatchObject({ code: '25P02' });
    expect((await client.query('commit')).command).toBe('ROLLBACK');
    await client.query('insert into paid values (2)');
    await client.query(update);
    expect(await ids()).toBe('12');
    expect(hit()).toMatchObject([{ name: 'UPDATE paid', status: 500, problem: error.code, effect: 'none' }]);
  });

  it.each([
    ['simple', { text: 'commit' }],
    ['extended', { name: 'done', text: 'commit' }],
  ])('ends the transaction at a COMMIT of the %s protocol', async (_, commit) => {
    const { connect, ids, hit } = await openLink('COMMIT');
    const client = await connect();
    await client.query('begin; insert into paid values (1)');
    await expect(client.query(commit)).rejects.toMatchObject(conflict);
    await client.query('begin; insert into paid values (2)');
    await client.query(commit);
    expect(await ids()).toBe('2');
    expect(hit()).toMatchObject([{ name: 'COMMIT(INSERT paid)', problem: '40001', effect: 'none' }]);
  });

  it('undoes a whole transaction in one query', async () => {
    const { connect, ids } = await openLink('INSERT');
    const client = await connect();
    await expect(client.query('begin; insert into paid values (1); commit')).rejects.toMatchObject(conflict);
    await client.query('insert into paid values (2)');
    expect(await ids()).toBe('2');
  });

  it.skipIf(!hasPsycopg())('undoes a pipeline of psycopg', async () => {
    const { proxied, ids } = await openLink('INSERT');
    const client = path.join(import.meta.dirname, 'client.py');
    expect((await promisify(execFile)(python, [client, String(proxied)])).stdout).toBe('40001\nok\n');
    expect(await ids()).toBe('2 12');
  });
});
