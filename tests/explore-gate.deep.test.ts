/** Pull requests with a bug, and shards, on the marketplace with its twenty tests. */
import { readFileSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { command, makeProject } from '../bench/gate/project.ts';
import { hasPythonModule } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { runHarness } from './test-support/whole-run.ts';

function projectWith(change?: Parameters<typeof makeProject>[0]) {
  const folder = makeProject(change);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return async (line: string) => {
    const { code, stdout } = await runHarness(folder, line);
    const run = realpathSync(path.join(folder, 'runs/latest'));
    const { journeys, testsLeftOut = [] } = JSON.parse(readFileSync(path.join(run, 'exploration.json'), 'utf8'));
    const names = (some: { name: string }[]) => some.map(({ name }) => name);
    return { code, stdout, run, learned: names(journeys), leftOut: names(testsLeftOut) };
  };
}
const explore = (flags: string) => `explore --horizon 1 ${flags} -- ${command.join(' ')}`;

describe.runIf(hasOwnNetworksAnd('psql') && hasPythonModule('pytest'))('the marketplace', { timeout: 900_000 }, () => {
  it.each([
    ['a handler', 'test-orders-0'],
    ['a catch block', 'test-refunds-0'],
    ['a migration', 'test-donations-0'],
  ] as const)('fails the gate with a bug in %s', async (change, test) => {
    const { code, stdout, learned } = await projectWith(change)(explore('--changed main --fail-fast'));
    expect([code, learned], stdout).toEqual([1, expect.arrayContaining([test])]);
  });

  it('has each test in one shard, and their merge finds the bug', async () => {
    const run = projectWith('a catch block');
    const flags =
      '--skip race --skip kill --skip deploy --skip leak --skip lost-response --skip restart --skip deadlock';
    const shards = [await run(explore(`${flags} --shard 1/2`)), await run(explore(`${flags} --shard 2/2`))];
    const tests = shards.flatMap(({ learned, leftOut }) => [...learned, ...leftOut]);
    expect([tests.length, new Set(tests).size]).toEqual([20, 20]);
    expect((await run(`report ${shards.map((one) => one.run).join(' ')}`)).code).toBe(1);
  });
});
