import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { allValid, exampleTarget, expectVerdicts } from './test-support/real-systems.ts';
import { type FinishedRun, readTrafficOf, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const load = '--workload registers --rate 40';
const etcd = `--target ${exampleTarget('etcd/target')} ${load} --time 12`;

describe.runIf(hasOwnNetworksAnd('etcd'))('etcd is valid', () => {
  it('while one node is cut off, without networks of their own: each then has an address on the loopback interface', async () => {
    const run = await expectVerdicts(
      directory.path,
      `${etcd} --nemesis partition:targets=one --network shared`,
      allValid,
    );
    expect(edgesOf(run)).toEqual(
      expect.arrayContaining(['client->etcd-1', expect.stringMatching(/^etcd-\d->etcd-\d$/)]),
    );
  });

  it('while one node is removed and joins again with an empty disk, and what the nodes tell each other is on record', async () => {
    const run = await expectVerdicts(directory.path, `${etcd} --nemesis membership`, allValid);
    expect(edgesOf(run)).toEqual(
      expect.arrayContaining(['client->etcd-1', expect.stringMatching(/^etcd-\d->etcd-\d$/)]),
    );
  });

  it('while packets between its nodes are lost', () =>
    expectVerdicts(directory.path, `${etcd} --nemesis packet-loss:targets=all`, allValid));

  it('while its nodes are upgraded one after the other', async () => {
    const target = path.join(import.meta.dirname, 'test-support/upgraded-etcd.ts');
    const run = await expectVerdicts(
      directory.path,
      `--target ${target} ${load} --time 30 --nemesis upgrade`,
      allValid,
    );
    for (const node of ['etcd-1', 'etcd-2', 'etcd-3']) {
      const lines = readFileSync(path.join(run.report().runDirectory, 'logs', `${node}.log`), 'utf8').split('\n');
      const isJson = lines.filter((line) => line !== '').map((line) => line.startsWith('{'));
      expect([isJson[0], isJson.at(-1)], node).toEqual([false, true]);
    }
  });
});

function edgesOf(run: FinishedRun): readonly string[] {
  return [...new Set(readTrafficOf(run.report().runDirectory).map(({ edge }) => edge))];
}
