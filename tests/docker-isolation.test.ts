/** What `--prepare` and the customer's command can reach beside a compose project, in each driver. */
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../drivers/index.ts';
import { deep } from './test-support/cases.ts';
import { docker, hasCompose } from './test-support/engine.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { main } from './test-support/users.ts';

/** Calls the user's servers and the run's store, overwrites a file, and prints what each has said. */
const probe = `
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
process.loadEnvFile('.env');
const { DB_PORT, DB_SOCKET, SEAMPROOF_URL } = process.env;
const ask = (...where) => text(connect(...where).end('PING\\r\\n')).then((one) => one.trim(), () => 'nothing');
const said = [ask(Number(DB_PORT), '127.0.0.1'), ask(DB_SOCKET)];
if (SEAMPROOF_URL) await fetch(SEAMPROOF_URL);
else said.push(ask(6379, '127.0.0.1'), ask(6379, 'cache'));
writeFileSync('mine', 'changed');
console.log('heard', ...(await Promise.all(said)));`;

/** Its name makes it a store. */
const storeImage = 'seamproof-test/redis';
const pong = "net.createServer((c) => c.on('error', () => {}).on('data', () => c.end('+PONG\\r\\n'))).listen(6379)";

async function project(driver = 'docker') {
  const directory = mkdtempSync('/var/tmp/isolation-');
  chmodSync(directory, 0o755);
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const socket = path.join(directory, 'db.sock');
  let calls = 0;
  const [byPort] = await Promise.all(
    [{ host: '127.0.0.1', port: 0 }, { path: socket }].map(async (address) => {
      const server = createServer((caller) => {
        calls += 1;
        caller
          .on('error', () => undefined)
          .resume()
          .end('user');
      });
      onTestFinished(() => void server.close());
      await once(server.listen(address), 'listening');
      return server.address() as AddressInfo;
    }),
  );
  const [port] = await freePorts(1);
  const command = ['node', '-e', 'http.createServer((_, response) => response.end()).listen(8080)'];
  const services = {
    cache: { image: driver === 'docker' ? storeImage : 'redis:7' },
    api: { image: 'seamproof-base', command, ports: [`${port}:8080`] },
  };
  const files = {
    'compose.yaml': JSON.stringify({ services }),
    '.env': `DB_PORT=${byPort?.port}\nDB_SOCKET=${socket}\n`,
    'probe.mjs': probe,
    mine: 'mine',
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(directory, name), content);
  const line = `test --driver ${driver} --nemesis none --time 1 --rate 2 --lanes 1 --horizon 1s`;
  return {
    port: byPort?.port,
    calls: () => calls,
    read: (file: string) => readFileSync(path.join(directory, file), 'utf8'),
    run: (...flags: string[]) =>
      execa(process.execPath, [main, ...line.split(' '), ...flags, '--', 'node', 'probe.mjs'], {
        cwd: directory,
        reject: false,
        all: true,
      }),
  };
}

describe.runIf(hasCompose() && hasOwnNetworksAnd('redis-server'))('commands beside a compose project', () => {
  beforeAll(async () => {
    const input = `FROM seamproof-base\nEXPOSE 6379\nCMD ${JSON.stringify(['node', '-e', pong])}\n`;
    await execa('docker', ['build', '--quiet', '--tag', storeImage, '-'], { input });
    return () => void docker('rmi', '--force', storeImage);
  });

  it.each(['docker', 'local'])("reach the run's stores, and no server or file of the user: %s", async (driver) => {
    const { run, read, calls } = await project(driver);
    const { all } = await run('--prepare', 'node probe.mjs');
    expect(read('runs/latest/prepare.log'), all).toBe('heard nothing nothing +PONG +PONG\n');
    expect(read('runs/latest/client.log'), all).toContain('heard nothing nothing');
    expect([calls(), read('mine')]).toEqual([0, 'mine']);
  });

  it.each([[['--prepare', 'node probe.mjs']], [[]]])('are refused without namespaces: %j', async (flags) => {
    const { run, read, port } = await project();
    const { all, exitCode } = await run('--network', 'shared', ...flags);
    expect([exitCode, read('mine')]).toEqual([64, 'mine']);
    expect(all.replace(/\s+/g, ' ')).toContain(`--may-reach DB_SOCKET,${port}`);
  });

  if (deep)
    it('may reach what the user names', async () => {
      const { run, read, port } = await project();
      const flags = ['--network', 'shared', '--may-reach', `DB_SOCKET,${port}`, '--prepare', 'node probe.mjs'];
      const { all } = await run(...flags);
      expect(read('runs/latest/prepare.log'), all).toBe('heard user user +PONG nothing\n');
    });
});
