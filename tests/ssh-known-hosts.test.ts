/** Lines of `known_hosts`: the harness lets in the same hosts as OpenSSH's own client does. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect, readAccess } from '../drivers/ssh/connection.ts';
import { type LoopbackSshd, newKey, startLoopbackSshd } from './test-support/loopback-sshd.ts';
import { hasSshHosts } from './test-support/ssh-hosts.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const possible = hasSshHosts();

const directory = temporaryDirectory();
const file = (name: string): string => path.join(directory.path, name);
let sshd: LoopbackSshd | undefined;

beforeAll(async () => {
  if (!possible) return;
  sshd = await startLoopbackSshd(directory.path);
  newKey(file('other'));
});
afterAll(async () => {
  await sshd?.stop();
  directory.remove();
});

function opensshAccepts(): boolean {
  const options = {
    StrictHostKeyChecking: 'yes',
    UserKnownHostsFile: file('known_hosts'),
    GlobalKnownHostsFile: '/dev/null',
    BatchMode: 'yes',
  };
  const flags = Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
  return (
    spawnSync('ssh', ['-F', 'none', '-i', file('key'), ...flags, '-p', String(sshd?.port), `root@127.0.0.1`, 'true'])
      .status === 0
  );
}

/** Resolves with `undefined` if the harness logs in, and else with its message. */
async function refusal(): Promise<string | undefined> {
  const access = readAccess({ key: file('key'), knownHosts: file('known_hosts'), trustAnyHost: false });
  return connect({ host: '127.0.0.1', port: sshd?.port ?? 0, user: 'root' }, access, []).then(
    async (connection) => {
      await connection.close();
      return undefined;
    },
    (error: Error) => error.message,
  );
}

function know(lines: string, hashed = false): void {
  const keyOf = (name: string): string => readFileSync(file(`${name}.pub`), 'utf8').trim();
  writeFileSync(
    file('known_hosts'),
    `${lines.replaceAll('PORT', String(sshd?.port)).replaceAll('OTHER', keyOf('other')).replaceAll('KEY', keyOf('host'))}\n`,
  );
  if (hashed) execFileSync('ssh-keygen', ['-q', '-H', '-f', file('known_hosts')], { stdio: 'ignore' });
}

describe.runIf(possible)('a host in known_hosts', () => {
  it.each([
    ['[127.0.0.1]:PORT KEY', true],
    ['[127.0.0.1]:PORT KEY and a comment', true],
    ['# a comment\n\n  [127.0.0.1]:PORT\tKEY\r', true],
    ['127.0.0.1 KEY', true],
    ['127.0.0.1 OTHER', false],
    ['127.0.0.1 KEY\n[127.0.0.1]:PORT OTHER', false],
    ['127.0.0.? KEY', true],
    ['[127.0.*]:* KEY', true],
    ['127.*,!127.0.0.1 KEY', false],
    ['@revoked * KEY\n[127.0.0.1]:PORT KEY', false],
    ['@revoked * OTHER\n[127.0.0.1]:PORT KEY', true],
    ['@unheard-of * KEY', false],
  ])('%j: accepted: %s', async (lines, accepted) => {
    know(lines);
    expect([opensshAccepts(), (await refusal()) === undefined]).toEqual([accepted, accepted]);
  });

  it.each(['[127.0.0.1]:PORT KEY', '127.0.0.1 KEY'])('%j: accepted when the name is hashed', async (lines) => {
    know(lines, true);
    expect([opensshAccepts(), await refusal()]).toEqual([true, undefined]);
  });

  it('is refused when only an authority vouches for it, and the message says that certificates are not supported', async () => {
    know('@cert-authority * OTHER');
    expect(await refusal()).toContain("The harness can't check host certificates");
  });
});
