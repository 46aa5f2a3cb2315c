import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'compose-dockerfile/target.ts');

function run(variables: Readonly<Record<string, string>>) {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  return startHarness(directory.path, `test --target ${target} --nemesis none --time 2`, variables).finished;
}

describe.runIf(hasOwnNetworksAnd('redis-server'))('a process with the command and the port of its Dockerfile', () => {
  it('is called once it listens, and reaches a Redis that a script starts', async () => {
    expect((await run({})).stdout).toMatch(/\bVALID/);
  });

  it('is told if it listens only on localhost', async () => {
    expect((await run({ LISTEN_AT: '127.0.0.1' })).stderr).toContain('make api listen on 0.0.0.0:3000');
  });
});
