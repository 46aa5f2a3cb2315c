import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import ssh2 from 'ssh2';
import { expect, it, onTestFinished, vi } from 'vitest';
import { examineDrivers } from './drivers.ts';

/** A server that runs commands, but closes the channel before it has sent their exit status, as some servers do. */
async function startServerWithoutExitStatus(hostKey: string): Promise<number> {
  const server = new ssh2.Server({ hostKeys: [hostKey] }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (attempt) => attempt.accept());
    client.on('request', (accept) => accept?.());
    client.on('session', (acceptSession) => {
      acceptSession().on('exec', (acceptCommand, _reject, { command }) => {
        const channel = acceptCommand();
        const child = spawn('sh', ['-c', command], { stdio: ['ignore', 'pipe', 'pipe'] });
        child.stdout.pipe(channel, { end: false });
        child.stderr.pipe(channel.stderr, { end: false });
        child.on('close', () => channel.close());
      });
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

it('a host has Node.js also when its server does not send the exit status', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-doctor-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // The container engine of this machine has no part in this.
  vi.stubEnv('DOCKER_HOST', `unix://${directory}/none.sock`);
  onTestFinished(() => void vi.unstubAllEnvs());
  // Not the generator of ssh2: it cuts off leading zeros, so one of its keys in 256 is malformed.
  const key = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .privateKey.export({ type: 'sec1', format: 'pem' })
    .toString();
  writeFileSync(path.join(directory, 'key'), key);
  const port = await startServerWithoutExitStatus(key);
  const examine = async (node: string) => {
    const hosts = [{ host: '127.0.0.1', port, user: 'ada' }];
    const found = await examineDrivers({
      hosts,
      key: path.join(directory, 'key'),
      trustAnyHost: true,
      network: 'direct',
      node,
    });
    return found.find(({ driver }) => driver === 'ssh')?.findings;
  };
  expect(await examine(process.execPath)).toMatchObject([
    { state: 'good', detail: `version ${process.versions.node}` },
  ]);
  expect(await examine('/nowhere/node')).toMatchObject([
    { state: 'bad', detail: expect.stringContaining('/nowhere/node') },
  ]);
});
