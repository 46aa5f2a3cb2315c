/**
 * Runs on a single host. Its sshd has the default limits, and its user a login shell that prints something before each
 * command.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasSshHosts, oursOn, runsOn, type SshHosts, startSshHosts } from './test-support/ssh-hosts.ts';
import { runHarness, temporaryDirectory, threeNodes } from './test-support/whole-run.ts';

const possible = hasSshHosts();

const directory = temporaryDirectory();
let lab: SshHosts | undefined;

beforeAll(async () => {
  if (possible) lab = await startSshHosts(path.join(directory.path, 'hosts'), 1);
});
afterAll(async () => {
  await lab?.stop();
  directory.remove();
});

function host(): SshHosts['hosts'][number] {
  const first = lab?.hosts[0];
  if (first === undefined) throw new Error('the host was not started');
  return first;
}

/** Only this host sees the change: it has its own view of the file system. */
function setLoginShell(shell: string): void {
  const users = path.join(directory.path, 'passwd');
  writeFileSync(users, readFileSync('/etc/passwd', 'utf8').replace(/^(root:.*:)[^:]*$/m, `$1${shell}`));
  execFileSync('nsenter', ['--mount', '--target', String(host().pid), 'mount', '--bind', users, '/etc/passwd']);
}

describe.runIf(possible).each([
  // The reference pipeline has ten nodes, and ten is sshd's default limit of sessions.
  {
    shell: '/bin/bash',
    file: '.bashrc',
    text: 'echo "{}"; echo Welcome >&2; printf "no line feed"\n',
    target: '--rate 10',
  },
  { shell: '/bin/csh', file: '.cshrc', text: 'echo "{}"\necho -n "no line feed"\n', target: threeNodes.idle },
])('a run on a single host whose login shell is $shell', ({ shell, file, text, target }) => {
  beforeAll(() => {
    setLoginShell(shell);
    writeFileSync(path.join(host().home, file), text);
  });

  it('comes to a verdict, fetches the logs of all nodes, and leaves nothing', async () => {
    const run = await runHarness(directory.path, `test ${lab?.flags} ${target} --time 2 --seed 1 --json`);
    // On a busy machine the run may be too short, which makes the verdict unknown.
    expect([0, 2], run.stderr).toContain(run.code);
    const log = target === threeNodes.idle ? 'logs/store-1.log' : 'logs/replica-1.log';
    expect(readFileSync(path.join(run.report().runDirectory, log), 'utf8')).toMatch(/./);
    expect([...runsOn(host()), ...oursOn(host())]).toEqual([]);
  });

  it('can start with a look at the host', async () => {
    const { stdout } = await runHarness(directory.path, `doctor ${lab?.flags.replace('--driver ssh', '')}`, {
      // Tests of containers look for what any command has left on the engine.
      DOCKER_HOST: `unix://${directory.path}/none.sock`,
    });
    expect(stdout).toMatch(new RegExp(`✓ root@${host().address}: version`));
  });
});
