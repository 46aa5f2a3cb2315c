/**
 * Installs the programs that the tests of the SSH driver need, unless this user may not install any. It leaves no
 * service running.
 *
 * Try it: node scripts/install-sshd.mjs
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

if (['/usr/sbin/sshd', '/usr/bin/ssh-keygen', '/usr/sbin/ip', '/bin/csh'].every((file) => existsSync(file)))
  process.exit(0);
if (process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) {
  console.log('sshd is missing and this user may not install it: the tests of the SSH driver will be skipped');
  process.exit(0);
}
const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1' };
const run = (...args) => execFileSync('apt-get', ['-qq', ...args], { env, stdio: ['ignore', 'ignore', 'inherit'] });
run('update');
run('install', '-y', '--no-install-recommends', 'openssh-server', 'iproute2', 'csh');
