/** Whatever its verdict, an exploration must not change the user's data. */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { deep } from '../test-support/cases.ts';
import { hasProgram } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import {
  ask,
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from '../test-support/postgresql.ts';
import { type Project, patient, projectOf } from './support/project.ts';
import { expectVerdict, notesIn } from './support/verdicts.ts';

const command = './journey.sh';

/** Starts a server that stands for the user's own, with its Unix socket in the new folder `sockets`. */
async function usersServer(sockets: string): Promise<number> {
  mkdirSync(sockets);
  chmodSync(sockets, 0o777);
  const [data, port] = [await postgresDirectory(), await freePort()];
  await createDatabase(data);
  await serveDatabase(data, port, { settings: [`unix_socket_directories=${sockets}`] });
  return port;
}

describe.runIf(hasOwnNetworksAnd('curl') && findPostgresql())("the user's own PostgreSQL", patient, () => {
  it('is not reached through a socket that .env names', async () => {
    const project = await projectOf('process-reaches-socket');
    const sockets = project.file('../server');
    const port = await usersServer(sockets);
    await ask(port, "create table orders (id text); insert into orders values ('mine')");
    writeFileSync(project.file('.env'), `DATABASE_URL=postgres://postgres@localhost:${port}/postgres?host=${sockets}`);

    const { code, stdout, stderr } = await project.run({ horizon: '1s', command });
    // A refusal is right too, and so is a service that can't start.
    expect(code).toBeOneOf([0, 2, 4, 64]);
    // If it didn't run, then because of this socket.
    if (code === 4 || code === 64) expect(stdout + stderr).toContain(sockets);
    expect(await ask(port, 'select id from orders')).toBe('mine');
  });

  it.runIf(hasProgram('pgbouncer'))('is not restored through a pooler that the run has started', async () => {
    const project = await projectOf('restore-behind-forwarder');
    const port = await usersServer(project.file('own'));
    const inOther = (sql: string) => ask(port, sql, 'other_project');
    await ask(port, "create table seats (id text primary key, owner text); insert into seats values ('A1', null)");
    await ask(port, 'create sequence visits');
    await ask(port, 'create database other_project');
    await inOther("create table notes (id int primary key, text text); insert into notes values (1, 'draft')");
    const settings = [
      '[databases]',
      `* = host=${project.file('own')} port=${port} user=postgres`,
      '[pgbouncer]',
      'listen_addr = *',
      'listen_port = 5432',
      'unix_socket_dir =',
      'auth_type = any',
    ];
    writeFileSync(project.file('pgbouncer.ini'), settings.join('\n'));

    const finished = project.run();
    // By the fifth visit, the explorer would have saved the state that it restores.
    const visits = async () => Number(await ask(port, 'select last_value from visits'));
    await expect.poll(visits, { interval: 100, timeout: 200_000 }).toBeGreaterThanOrEqual(5);
    await inOther("insert into notes values (2, 'new'); update notes set text = 'final' where id = 1");

    expect((await finished).code).toBeOneOf([0, 2, 64]);
    expect(await inOther('select text from notes order by id')).toBe('final\nnew');
  });
});

describe.runIf(hasOwnNetworksAnd('curl'))('a file in a bind mount', patient, () => {
  async function writableProject(): Promise<Project> {
    const project = await projectOf('process-writes-bind-mount');
    // Under root, nodes run as nobody, and mere permissions would protect the file.
    chmodSync(project.file('data'), 0o777);
    chmodSync(project.file('data/orders.txt'), 0o666);
    return project;
  }

  it('is unchanged if the journey is a command', async () => {
    const project = await writableProject();
    expectVerdict(await project.explore({ horizon: '2s', command }), 'valid', 'unknown');
    expect(readFileSync(project.file('data/orders.txt'), 'utf8')).toBe("the user's own order\n");
  });

  if (deep)
    it('is named if a target without a private view has changed it', async () => {
      const report = await (await writableProject()).explore();
      expectVerdict(report, 'valid', 'unknown');
      expect(notesIn(report)).toContain('orders.txt');
    });
});
