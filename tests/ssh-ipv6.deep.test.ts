/** A run on a host that is reached by an IPv6 address, with nodes that the network reaches directly. */

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startLoopbackSshd } from './test-support/loopback-sshd.ts';
import { impossible } from './test-support/needs.ts';
import { hasSshHosts } from './test-support/ssh-hosts.ts';
import { runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const possible =
  hasSshHosts() && (existsSync('/proc/net/if_inet6') || impossible('tests with IPv6', 'this machine has none'));

it.runIf(possible)('a host with an IPv6 address can run nodes that are reached directly', async () => {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  const sshd = await startLoopbackSshd(directory.path, '::1');
  onTestFinished(() => sshd.stop());
  const target = path.resolve(import.meta.dirname, 'test-support/store-on-hosts-target.ts');
  const load = '--workload registers --rate 20 --time 3 --seed 1 --json';
  const run = await runHarness(directory.path, `test ${sshd.flags} --ssh-network direct --target ${target} ${load}`);
  expect(run.code, run.stderr).toBe(0);
  expect(
    readdirSync(path.join(directory.path, 'home/.cache/seamproof')).filter((name) => name.startsWith('run-')),
  ).toEqual([]);
});
