/** When the harness is killed, everything it started ends with it, although no one calls `harness recover`. */
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { untilTrue } from './test-support/pipeline-nodes.ts';
import {
  processesOf,
  type RunningHarness,
  runHarness,
  startHarness,
  temporaryDirectory,
  threeNodes,
} from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const test = `test ${threeNodes.idle}`;
const latestRun = () => realpathSync(path.join(directory.path, 'runs/latest'));

const threeNodesAndGuardian = 4;

it('a run that ends as planned leaves no guardian', async () => {
  const run = await runHarness(directory.path, `${test} --time 2`);
  expect(await processesOf(latestRun()), run.stderr).toEqual([]);
});

describe('a harness that is killed during the load', () => {
  let other: RunningHarness;
  let otherRun = '';
  beforeAll(async () => {
    other = startHarness(directory.path, `${test} --time 30m`);
    await other.seen(/clean-before/);
    otherRun = latestRun();
  });
  afterAll(async () => {
    other.child.kill('SIGINT');
    await other.finished;
  });

  it.each([
    ['alone', (pid: number) => process.kill(pid, 'SIGKILL')],
    ['together with its process group', (pid: number) => process.kill(-pid, 'SIGKILL')],
  ])('%s: its nodes end, and those of another run go on', async (_, kill) => {
    const harness = startHarness(directory.path, `${test} --time 10m`);
    await harness.seen(/clean-before/);
    const run = latestRun();
    onTestFinished(async () => {
      for (const pid of await processesOf(run)) process.kill(pid, 'SIGKILL');
    });
    expect(await processesOf(run)).toHaveLength(threeNodesAndGuardian);
    kill(harness.child.pid ?? 0);
    await untilTrue('nothing of the run is left', async () => (await processesOf(run)).length === 0);
    // Resolves only if no process holds the output of the harness open.
    await harness.finished;
    const journal = readFileSync(path.join(run, 'journal.jsonl'), 'utf8').trimEnd().split('\n');
    expect(JSON.parse(journal.at(-1) ?? '')).toMatchObject({ entry: 'recovered', by: 'guardian' });
    expect(await processesOf(otherRun)).toHaveLength(threeNodesAndGuardian);
  });
});
