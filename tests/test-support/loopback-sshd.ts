/**
 * One real sshd on a loopback address of this machine. It shares the machine's processes; `ssh-hosts.ts` has hosts of
 * their own.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePorts } from '../../drivers/index.ts';
import { untilTrue } from './pipeline-nodes.ts';

export interface LoopbackSshd {
  readonly port: number;
  /** For `harness test`. */
  readonly flags: string;
  stop(): Promise<void>;
}

export function newKey(file: string): void {
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', '', '-f', file]);
}

/** Writes `key` to log in with, `host` (the host's key), `known_hosts` and a home directory into `directory`. */
export async function startLoopbackSshd(directory: string, address = '127.0.0.1'): Promise<LoopbackSshd> {
  const file = (name: string): string => path.join(directory, name);
  for (const name of ['key', 'host']) newKey(file(name));
  const [port = 0] = await freePorts(1);
  const config = [
    `Port ${port}`,
    `ListenAddress ${address}`,
    `HostKey ${file('host')}`,
    `AuthorizedKeysFile ${file('key.pub')}`,
    `SetEnv HOME=${file('home')}`,
    'StrictModes no',
    'UsePAM no',
    'PidFile none',
  ];
  writeFileSync(file('sshd_config'), `${config.join('\n')}\n`);
  writeFileSync(file('known_hosts'), `[${address}]:${port} ${readFileSync(file('host.pub'), 'utf8')}`);
  for (const needed of [file('home'), '/run/sshd']) mkdirSync(needed, { recursive: true });
  const sshd = spawn('/usr/sbin/sshd', ['-D', '-e', '-f', file('sshd_config')], { stdio: 'ignore' });
  const gone = once(sshd, 'exit');
  await untilTrue(
    'sshd listens',
    async () => spawnSync('ssh-keyscan', ['-p', String(port), address]).stdout.length > 0,
  );
  return {
    port,
    flags: `--driver ssh --nodes root@[${address}]:${port} --ssh-key ${file('key')} --ssh-known-hosts ${file('known_hosts')}`,
    async stop() {
      sshd.kill();
      await gone;
    },
  };
}
