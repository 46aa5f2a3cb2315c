/** The reader between real servers and clients, and a service with and without bugs in its retries. */
import { execFile, spawnSync } from 'node:child_process';
import path from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { type Connection, type ConnectionOptions, createConnection, type RowDataPacket } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { freePorts } from '../../../core/util/ports.ts';
import { createProxyPlane } from '../../../proxy/index.ts';
import { mysql } from '../../../proxy/protocols/mysql/index.ts';
import { lacking } from '../../test-support/needs.ts';
import { runExpecting, temporaryDirectory } from '../../test-support/whole-run.ts';
import { hasMariadb, hasMysql, startMysql } from './server.ts';

const python = '/usr/bin/python3';
const hasPymysql = (): boolean =>
  spawnSync(python, ['-c', 'import pymysql']).status === 0 ||
  lacking('tests with PyMySQL', 'apt-get install python3-pymysql');

for (const [flavour, isThere] of [
  ['MariaDB', hasMariadb()],
  ['MySQL', hasMysql()],
] as const)
  describe.skipIf(!isThere)(flavour, () => {
    let port = 0;
    let stop = async (): Promise<void> => undefined;
    beforeAll(async () => {
      const directory = temporaryDirectory();
      [port = 0] = await freePorts(1);
      const stopServer = await startMysql(port, directory.path, flavour);
      stop = () => stopServer().finally(directory.remove);
    });
    afterAll(() => stop());

    async function connect(to: number, options: ConnectionOptions = {}): Promise<Connection> {
      const client = await createConnection({
        host: '127.0.0.1',
        port: to,
        user: 'root',
        database: 'shop',
        ...options,
      });
      // Without a listener, a lost connection would end the process.
      client.on('error', () => undefined);
      onTestFinished(() => client.destroy());
      return client;
    }

    /** With an empty table `paid`. The first request whose name begins with `name` gets the action. */
    async function openLink(name?: string, does: 'fail' | 'lose-response' = 'fail') {
      const direct = await connect(port, { multipleStatements: true });
      await direct.query('drop table if exists paid; create table paid (id int primary key, note longtext)');
      const records: TrafficRecord[] = [];
      const plane = createProxyPlane({ protocol: mysql, now: () => 0, onRecord: (record) => records.push(record) });
      onTestFinished(() => plane.close());
      const remove = plane.addRule({
        id: 'fault',
        decide: (request) => {
          if (name === undefined || request.name?.startsWith(name) !== true) return undefined;
          remove();
          return { label: 'hit', does };
        },
      });
      const link = await plane.openEdge({ from: 'shop', to: 'db' }, { host: '127.0.0.1', port });
      const ids = async (): Promise<readonly unknown[]> =>
        (await direct.query<RowDataPacket[]>('select id from paid order by id'))[0].map((row) => row['id']);
      const lines = (): readonly string[] => records.map((one) => `${one.name}: ${one.problem ?? one.effect}`);
      return { proxied: link.port, ids, lines };
    }

    it('passes more than 16 MB each way, and a file', async () => {
      const { proxied, ids, lines } = await openLink();
      const client = await connect(proxied, { infileStreamFactory: () => Readable.from([Buffer.from('2\tb\n')]) });
      const note = 'x'.repeat(17_000_000);
      await client.execute('insert into paid values (?, ?)', [1, note]);
      const [rows] = await client.query<RowDataPacket[]>('select note from paid');
      expect(rows[0]?.['note'] === note).toBe(true);
      await client.query("load data local infile 'f' into table paid");
      expect(await ids()).toEqual([1, 2]);
      expect(lines()).toEqual([
        'PREPARE(INSERT paid): none',
        'INSERT paid: applied',
        'SELECT paid: none',
        'LOAD paid: applied',
      ]);
    });

    it('loses the response to a COMMIT that has happened', async () => {
      const { proxied, ids, lines } = await openLink('COMMIT', 'lose-response');
      const client = await connect(proxied);
      await client.query('begin');
      await client.query('insert into paid (id) values (1)');
      await expect(client.commit()).rejects.toThrow(/ECONNRESET|closed/);
      expect(await ids()).toEqual([1]);
      expect(lines().at(-1)).toBe('COMMIT(INSERT paid): applied');
    });

    it.each([
      ['query', 'UPDATE', 'update paid set id = id + ?'],
      ['execute', 'UPDATE', 'update paid set id = id + ?'],
      ['execute', 'SELECT', 'select id from paid where id < ? for update'],
      ['query', 'COMMIT', 'commit'],
      ['execute', 'COMMIT', 'commit'],
    ] as const)('rolls back everything at a deadlock: %s of %s', async (how, name, sql) => {
      const { proxied, ids, lines } = await openLink(name);
      const client = await connect(proxied);
      const attempt = async (): Promise<void> => {
        await client.query('begin');
        await client.query('insert into paid (id) values (1)');
        const values = sql.includes('?') ? [10] : [];
        await (how === 'query' ? client.query(sql, values) : client.execute(sql, values));
        await client.query('commit');
      };
      await expect(attempt()).rejects.toMatchObject({ errno: 1213, sqlState: '40001' });
      expect(lines().at(-1)).toMatch(/: 1213$/);
      // Its BEGIN would commit a first half that was left open.
      await attempt();
      expect(await ids()).toEqual([name === 'UPDATE' ? 11 : 1]);
    });

    it('leaves nothing of a prepared write outside a transaction that gets a deadlock', async () => {
      const { proxied, ids } = await openLink('INSERT');
      const client = await connect(proxied);
      await expect(client.execute('insert into paid (id) values (?)', [1])).rejects.toMatchObject({ errno: 1213 });
      await client.execute('insert into paid (id) values (?)', [2]);
      expect(await ids()).toEqual([2]);
    });

    it.skipIf(!hasPymysql())('follows PyMySQL, which sends no BEGIN, through a deadlock', async () => {
      const { proxied, ids, lines } = await openLink('DELETE');
      const insert = (id: number): string => `insert into paid (id) values (${id})`;
      const statements = [insert(1), 'delete from paid where id = 7', 'commit', insert(2), 'commit'];
      const client = path.join(import.meta.dirname, 'client.py');
      const { stdout } = await promisify(execFile)(python, [client, String(proxied), ...statements]);
      expect(stdout).toBe('ok\n1213\nok\nok\nok\n');
      expect(await ids()).toEqual([2]);
      expect(lines().slice(-5)).toEqual([
        'INSERT paid: pending',
        'DELETE paid: 1213',
        'COMMIT: none',
        'INSERT paid: pending',
        'COMMIT(INSERT paid): applied',
      ]);
    });
  });

describe
  .skipIf(!hasMariadb())
  .each(['lost-response:to=db:kind=INSERT', 'error-burst:to=db:status=transient:name=INSERT*outbox:count=3'])(
  'under %s',
  (nemesis) => {
    it.each([
      ['careless', 'invalid'],
      ['careful', 'valid'],
    ])('a %s service is %s', async (mode, verdict) => {
      const directory = temporaryDirectory();
      onTestFinished(directory.remove);
      const target = `--target ${path.join(import.meta.dirname, 'target.ts')} --target-option mode=${mode}`;
      const load = `--workload counter --rate 30 --time 6 --nemesis ${nemesis} --nemesis-interval 2s`;
      const run = await runExpecting(verdict, directory.path, `test ${target} ${load} --json`);
      expect(run.report().verdict, run.stderr).toBe(verdict);
    });
  },
);
