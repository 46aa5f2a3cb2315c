/**
 * A node that is a PostgreSQL server with a small HTTP service in front. Each server process of PostgreSQL begins a
 * session of its own and overwrites its environment, so a signal to the group of the node doesn't reach it. A fault
 * must stop it all the same.
 */
import { execFile, spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { systemProcessTable } from '../drivers/process-table.ts';
import { eventually, openRun } from '../drivers/test-support/index.ts';
import { findPostgresql, freePort } from './test-support/postgresql.ts';

const programs = findPostgresql();

/**
 * The service answers with what the database says. It also sets up the database, and runs it as the user `postgres`.
 */
const service = `
const { execFileSync, execFile, spawn } = require('node:child_process');
const { PROGRAMS, DATA, HTTP_PORT, SQL_PORT } = process.env;
const asPostgres = ['-u', 'postgres', '--'];
execFileSync('install', ['-d', '-o', 'postgres', DATA]);
execFileSync('runuser', [...asPostgres, PROGRAMS + '/initdb', '-D', DATA, '-A', 'trust'], { stdio: 'ignore', cwd: '/' });
const options = ['-D', DATA, '-k', DATA, '-h', '127.0.0.1', '-p', SQL_PORT];
spawn('runuser', [...asPostgres, PROGRAMS + '/postgres', ...options], { stdio: 'inherit', cwd: '/' });
require('node:http').createServer((request, response) => {
  execFile('psql', ['-h', '127.0.0.1', '-p', SQL_PORT, '-U', 'postgres', '-Atc', 'select 41 + 1'], (error, answer) => {
    response.writeHead(error === null ? 200 : 503).end(answer);
  });
}).listen(HTTP_PORT, '127.0.0.1', () => console.log('listening'));
`;

it.skipIf(programs === undefined)(
  'every process of a PostgreSQL server is paused, resumed and killed with its node',
  async () => {
    const { driver } = openRun();
    const [httpPort, sqlPort] = [await freePort(), await freePort()];
    const data = `/tmp/seamproof-postgresql-${sqlPort}`;
    onTestFinished(() => rmSync(data, { recursive: true, force: true }));
    const env = { PROGRAMS: programs ?? '', DATA: data, HTTP_PORT: String(httpPort), SQL_PORT: String(sqlPort) };
    await driver.start({
      name: 'database',
      role: 'database',
      argv: [process.execPath, '-e', service],
      env,
      port: httpPort,
    });

    const ask = async (): Promise<string> => (await fetch(`http://127.0.0.1:${httpPort}/`)).text();
    const access = ['-h', '127.0.0.1', '-p', String(sqlPort), '-U', 'postgres', '-At'];
    const connect = (): Promise<unknown> =>
      promisify(execFile)('psql', [...access, '-c', 'select 1'], { env: { ...process.env, PGCONNECT_TIMEOUT: '2' } });
    // One question at a time: each starts a process.
    while ((await ask().catch(() => '')).trim() !== '42') await delay(100);

    // An open connection has a server process of its own.
    const client = spawn('psql', access, { stdio: ['pipe', 'pipe', 'inherit'] });
    let said = '';
    client.stdout.on('data', (part: Buffer) => (said += part.toString()));
    client.stdin.write("select 'first';\n");
    await eventually(() => said.includes('first'), 'the first answer');

    const table = systemProcessTable();
    const { pid } = await driver.status('database');
    const processes = async () => {
      const found = new Set([pid]);
      const all = await table.all();
      // A child may be listed before its parent, for example when process ids begin again at the lowest.
      for (const parent of found) for (const view of all) if (view.parent === parent) found.add(view.pid);
      return all.filter((view) => found.has(view.pid) && view.state !== 'dead');
    };
    const known = (await processes()).map((view) => view.pid);
    expect(known.length).toBeGreaterThan(5);

    await driver.pause('database');
    expect(new Set((await processes()).map(({ state }) => state))).toEqual(new Set(['stopped']));
    await expect(connect()).rejects.toThrow();
    client.stdin.write("select 'second';\n");
    expect(said).not.toContain('second');

    await driver.resume('database');
    await eventually(() => said.includes('second'), 'the answer after the pause');
    expect((await ask()).trim()).toBe('42');

    await driver.kill('database');
    expect((await table.all()).filter((view) => known.includes(view.pid) && view.state !== 'dead')).toEqual([]);
    await expect(connect()).rejects.toThrow('refused');
    client.kill();
  },
);
