/**
 * Two PostgreSQL servers, one of which follows the other through a proxy. No HTTP is spoken there, and faults must hit
 * it all the same.
 */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../drivers/test-support/index.ts';
import { createProxyPlane } from '../proxy/index.ts';
import { http1 } from '../proxy/protocols/http1/index.ts';
import {
  ask,
  asPostgres,
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from './test-support/postgresql.ts';

const run = promisify(execFile);
const programs = findPostgresql();

it.skipIf(programs === undefined)(
  'the replication of PostgreSQL can be cut and delayed, and goes on afterwards',
  async () => {
    const directory = await postgresDirectory();
    const [primary, standby] = [await freePort(), await freePort()];
    const data = { primary: path.join(directory, 'primary'), standby: path.join(directory, 'standby') };
    await createDatabase(data.primary);
    await serveDatabase(data.primary, primary);

    const plane = createProxyPlane({
      protocol: http1,
      now: () => Math.round(performance.now() * 1e6),
      onRecord: () => undefined,
    });
    onTestFinished(() => plane.close());
    const link = await plane.openEdge({ from: 'standby', to: 'primary' }, { host: '127.0.0.1', port: primary });
    const source = [
      '-h',
      link.host,
      '-p',
      String(link.port),
      '-U',
      'postgres',
      '-D',
      data.standby,
      '-R',
      '-X',
      'stream',
      '-c',
      'fast',
    ];
    await run(...asPostgres('pg_basebackup', ...source), { cwd: '/' });
    await serveDatabase(data.standby, standby);

    await ask(primary, 'create table paid (id int)');
    const pay = (id: number): Promise<string> => ask(primary, `insert into paid values (${id})`);
    const known = (): Promise<string> =>
      ask(standby, "select coalesce(string_agg(id::text, ' ' order by id), 'none') from paid");
    await pay(1);
    await eventually(async () => (await known().catch(() => '')) === '1', 'the first payment');

    const cut = plane.cut(() => ['request', 'response']);
    await pay(2);
    // The standby answers questions of its own clients, so a second question shows that time has passed for it.
    expect([await known(), await known()]).toEqual(['1', '1']);
    expect(cut.heal()).toBe(1);
    await eventually(async () => (await known()) === '1 2', 'the payment that was made during the cut');

    let waitedMs = 0;
    const passed = (afterMs: number): void => {
      waitedMs = Math.max(waitedMs, afterMs);
    };
    const until = new Promise<void>(() => undefined);
    plane.addRule({
      id: 'late',
      decide: () => undefined,
      decideBytes: () => ({ does: 'delay', ms: 300, until, passed }),
    });
    await pay(3);
    await eventually(async () => (await known()) === '1 2 3', 'the payment on the slow link');
    expect(waitedMs).toBeGreaterThan(290);
  },
);
