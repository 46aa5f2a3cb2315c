/** A copy of `tests/compose-project` that has data of a user, and ways to run the harness on it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished } from 'vitest';
import { docker, labelledThings } from './engine.ts';
import { type JsonReport, temporaryDirectory } from './whole-run.ts';

const volume = 'seamproof-test-kept';
export const inContainers = 'test --target ./target.ts --driver docker --workload set --rate 20 --seed 1';

/** `override` replaces the project's override file. */
export function composeProject(override?: object): { readonly path: string; expectUntouched(): void } {
  const directory = temporaryDirectory();
  const inVolume = (script: string): string =>
    docker('run', '--rm', '--network', 'none', '--volume', `${volume}:/kept`, 'seamproof-base', 'sh', '-c', script);
  onTestFinished(() => {
    directory.remove();
    docker('volume', 'rm', '--force', volume);
  });
  cpSync(path.join(import.meta.dirname, '../compose-project'), directory.path, { recursive: true });
  if (override !== undefined)
    writeFileSync(path.join(directory.path, 'compose.override.yaml'), JSON.stringify(override));
  const bound = path.join(directory.path, 'bound');
  mkdirSync(bound);
  writeFileSync(path.join(bound, 'data'), 'of the user');
  inVolume("echo 'of the user' > /kept/data");
  return {
    path: directory.path,
    expectUntouched() {
      expect(labelledThings()).toEqual([]);
      expect(inVolume('ls /kept; cat /kept/data')).toBe('data\nof the user');
      expect([readdirSync(bound), readFileSync(path.join(bound, 'data'), 'utf8')]).toEqual([['data'], 'of the user']);
    },
  };
}

/** As in a job of CI: an ordinary user, in an empty network, who may use the engine's socket. Needs root. */
export async function runWithOnlyTheSocket(directory: string, line: string): Promise<JsonReport> {
  const main = path.resolve(import.meta.dirname, '../../dist/harness/cli/main.js');
  const { gid } = statSync('/var/run/docker.sock');
  const script = `chown -R 65534 .; ip link set lo up; exec setpriv --reuid=65534 --regid=65534 --groups=${gid} "$@"`;
  const child = spawn(
    'unshare',
    ['--net', 'sh', '-euc', script, 'sh', process.execPath, main, ...line.split(' '), '--json'],
    {
      cwd: directory,
      env: { PATH: process.env['PATH'], HOME: directory },
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as JsonReport;
}
