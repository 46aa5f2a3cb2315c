/** A client and a PostgreSQL server, with a proxy between them that knows what each request does. */
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import type { FaultRecord, TrafficRecord } from '../core/evidence/index.ts';
import { postgresRows } from '../harness/workloads/client/postgres/rows.ts';
import { lostResponse } from '../nemesis/faults/lost-response.ts';
import type { NemesisContext, TargetProbe } from '../nemesis/nemesis.ts';
import { createProxyPlane, type ProxyPlane } from '../proxy/index.ts';
import { postgres } from '../proxy/protocols/postgres/index.ts';
import {
  ask,
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from './test-support/postgresql.ts';

async function openDatabase() {
  const port = await freePort();
  const data = path.join(await postgresDirectory(), 'data');
  await createDatabase(data);
  await serveDatabase(data, port);
  const records: TrafficRecord[] = [];
  const now = (): number => Math.round(performance.now() * 1e6);
  const plane = createProxyPlane({ protocol: postgres, now, onRecord: (record) => records.push(record) });
  onTestFinished(() => plane.close());
  const link = await plane.openEdge({ from: 'shop', to: 'db' }, { host: '127.0.0.1', port });
  const connect = async (): Promise<Client> => {
    const client = new Client({ host: link.host, port: link.port, user: 'postgres', database: 'postgres' });
    // Without a listener, a lost connection would end the process.
    client.on('error', () => undefined);
    onTestFinished(() => client.end().catch(() => undefined));
    await client.connect();
    return client;
  };
  return { port, plane, records, connect };
}

/** Injects `lost-response:kind=COMMIT` as a run does. Resolves once two responses are lost. */
function loseCommits(plane: ProxyPlane): Promise<FaultRecord> {
  const target = { nodes: ['shop', 'db'], nodesOfRole: () => [] } satisfies Partial<TargetProbe>;
  const context = {
    plane,
    target: target as unknown as TargetProbe,
    now: () => Math.round(performance.now() * 1e6),
    sleep: (ms: number, signal?: AbortSignal) => delay(ms, undefined, { signal }),
    note: () => undefined,
  } satisfies Partial<NemesisContext>;
  const options = { kind: 'COMMIT', count: 2, windowMs: 60_000 };
  const fault = { id: 'lost-response-1', nemesis: 'lost-response', atMs: 0, options };
  return lostResponse.inject(fault, context as unknown as NemesisContext, new AbortController().signal);
}

it.skipIf(findPostgresql() === undefined)(
  'the response to a COMMIT can be lost: the row is there, and the client gets an error',
  async () => {
    const { port, plane, records, connect } = await openDatabase();
    const table = await connect();
    await table.query('create table paid (id int primary key)');
    const fault = loseCommits(plane);
    for (const [id, commit] of [
      [1, 'commit'],
      // Prepared under a name, which is all that the COMMIT itself then shows.
      [2, { name: 'done', text: 'commit' }],
    ] as const) {
      const client = await connect();
      await client.query('begin');
      await client.query('insert into paid values ($1)', [id]);
      await expect(client.query(commit as string)).rejects.toThrow(/terminated|ECONNRESET/);
      expect(await ask(port, `select count(*) from paid where id = ${id}`)).toBe('1');
    }
    expect(await fault).toMatchObject({
      targets: ['shop->db'],
      proofs: [{ holds: true, detail: '2 requests; expected 2' }],
    });
    const commits = records.filter(({ kind }) => kind === 'COMMIT');
    expect(commits).toHaveLength(2);
    for (const commit of commits) expect(commit).toMatchObject({ edge: 'shop->db', outcome: 'dropped', status: 200 });
    expect((await table.query('select id from paid')).rows).toEqual([{ id: 1 }, { id: 2 }]);
  },
);

it.skipIf(findPostgresql() === undefined)('each request is recorded with what it did and how it ended', async () => {
  const { records, connect } = await openDatabase();
  const client = await connect();
  await client.query('create table paid (id int primary key)');
  await client.query('begin');
  await client.query('insert into paid values ($1)', [1]);
  await expect(client.query('insert into paid values ($1)', [1])).rejects.toThrow('duplicate key');
  // The server rolls back, and the client library calls it a success.
  expect((await client.query('commit')).command).toBe('ROLLBACK');
  // A few megabytes each way.
  const text = 'x'.repeat(3_000_000);
  expect((await client.query('select $1::text as text', [text])).rows).toEqual([{ text }]);
  await client.end();
  expect(records.map(({ method, path: statement, status, problem }) => [method, statement, status, problem])).toEqual([
    ['CREATE', 'create table paid (id int primary key)', 200, undefined],
    ['BEGIN', 'begin', 200, undefined],
    ['INSERT', 'insert into paid values ($1)', 200, undefined],
    ['INSERT', 'insert into paid values ($1)', 500, '23505'],
    ['COMMIT', 'commit', 500, 'ROLLBACK'],
    ['SELECT', 'select $1::text as text', 200, undefined],
  ]);
  expect(records.at(-1)?.requestBytes).toBeGreaterThan(3_000_000);
  expect(records.at(-1)?.responseBytes).toBeGreaterThan(3_000_000);
  expect(records.every(({ outcome }) => outcome === 'completed')).toBe(true);
});

it.skipIf(findPostgresql() === undefined)('copied data does not shift the responses that follow', async () => {
  const { port, records, connect } = await openDatabase();
  const client = await connect();
  await client.query('create table paid (id int)');
  await copy(client, true);
  await copy(client, false);
  await expect(client.query('select 1 / 0')).rejects.toThrow('division by zero');
  await client.query('select 1');
  expect(await ask(port, 'select count(*) from paid')).toBe('4');
  const endings = records.map(({ method, status, outcome }) => `${method} ${status} ${outcome}`);
  expect(endings).toEqual([
    'CREATE 200 completed',
    'COPY 200 completed',
    'COPY 200 completed',
    'SELECT 500 completed',
    'SELECT 200 completed',
  ]);
});

it.skipIf(findPostgresql() === undefined).each([false, true])(
  'the response to a COPY can be lost when all data has arrived (extended protocol: %s)',
  async (isExtended) => {
    const { port, plane, records, connect } = await openDatabase();
    const client = await connect();
    await client.query('create table paid (id int)');
    plane.addRule({
      id: 'lost',
      decide: ({ kind }) => (kind === 'COPY' ? { label: 'response-dropped', does: 'lose-response' } : undefined),
    });
    await expect(copy(client, isExtended)).rejects.toThrow(/terminated|ECONNRESET/);
    expect(await ask(port, 'select count(*) from paid')).toBe('2');
    expect(records.at(-1)).toMatchObject({
      method: 'COPY',
      outcome: 'dropped',
      status: 200,
      faults: ['response-dropped'],
    });
  },
);

/** Copies two rows into the table `paid`. */
function copy(client: Client, isExtended: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    const text = 'copy paid from stdin';
    // The library has no words for this, so these are the messages themselves.
    const messages = {
      submit: (connection: Wire) => {
        if (!isExtended) {
          connection.query(text);
          return;
        }
        connection.parse({ text });
        connection.bind({});
        connection.execute({});
        connection.sync();
      },
      handleCopyInResponse: (connection: Wire) => {
        connection.sendCopyFromChunk(Buffer.from('1\n'));
        connection.sendCopyFromChunk(Buffer.from('2\n'));
        connection.endCopyFrom();
        if (isExtended) connection.sync();
      },
      handleCommandComplete: () => undefined,
      handleError: reject,
      handleReadyForQuery: () => resolve(),
    };
    void client.query(messages as unknown as string);
  });
}

interface Wire {
  query(text: string): void;
  parse(statement: object): void;
  bind(values: object): void;
  execute(portal: object): void;
  sync(): void;
  sendCopyFromChunk(chunk: Buffer): void;
  endCopyFrom(): void;
}

it.skipIf(findPostgresql() === undefined)(
  'postgresRows keeps its connection only while that is as good as new',
  async () => {
    const { port } = await openDatabase();
    const sql = postgresRows('postgres://postgres@db/postgres');
    const read = (text: string, at = port) =>
      sql(text)(new Map([['db', `http://127.0.0.1:${at}`]]), new AbortController().signal);
    const backend = async () => (await read('select pg_backend_pid() as pid'))[0]?.['pid'];
    const first = await backend();
    expect(await backend()).toBe(first);
    await read("select set_config('search_path', 'tenant', false)");
    expect(await read('show search_path')).toEqual([{ search_path: '"$user", public' }]);
    await read('begin isolation level repeatable read; select 1');
    const second = await backend();
    expect(second).not.toBe(first);
    await ask(port, `select pg_terminate_backend(${second}, 60000)`);
    expect(await backend()).not.toBe(second);
    await expect(read('select 1', await freePort())).rejects.toThrow('ECONNREFUSED');
  },
);
