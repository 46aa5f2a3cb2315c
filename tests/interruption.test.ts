/** However a run ends, nothing is left running or paused, and what was recorded is kept. */

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { deep } from './test-support/cases.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import {
  killWithGuardian,
  processesOf,
  readHistoryOf,
  runHarness,
  startHarness,
  temporaryDirectory,
  threeNodes,
} from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const latest = path.join(directory.path, 'runs/latest');
const recover = () => runHarness(directory.path, 'recover');

/** Resolves while a node is paused. */
async function startAndPause(flags = '') {
  const harness = startHarness(directory.path, `test ${threeNodes.pausing} --name cut-short --json ${flags}`);
  onTestFinished(() => void harness.child.kill('SIGKILL'));
  await harness.seen(/pause-1: .* paused/);
  return harness;
}

async function interrupt(signal: NodeJS.Signals, code: number, flags?: string): Promise<void> {
  const harness = await startAndPause(flags);
  harness.child.kill(signal);
  // On Ctrl-C, the harness gets the signal twice: from the terminal, and from npx, which passes it on.
  harness.child.kill(signal);
  const run = await harness.finished;
  expect(run.code, run.stderr).toBe(code);
  expect(run.stderr).toContain(`${signal}: healing, collecting and reporting`);
  expect(run.report()).toMatchObject({ schemaVersion: 1, name: 'cut-short' });
  expect(run.report().stats.ops['read']?.ok).toBeGreaterThan(0);
  const stored = (file: string) => JSON.parse(readFileSync(path.join(latest, file), 'utf8'));
  expect(stored('verdict.json').checkers).toHaveProperty('linearizable');
  expect(stored('faults.json')).toEqual([expect.objectContaining({ healedAt: expect.any(Number) })]);
  expect(existsSync(path.join(latest, 'report.html'))).toBe(true);
  expect(await processesOf(latest)).toEqual([]);
  expect(await recover()).toMatchObject({ code: 0, stdout: 'nothing to recover\n' });
}

describe('a run that is interrupted while a node is paused heals, reports, and leaves no node running', () => {
  it('after SIGINT, with exit code 130', () => interrupt('SIGINT', 130));
  if (deep) it('after SIGTERM, with exit code 143', () => interrupt('SIGTERM', 143));
  // The run is then in another process than the one that gets the signal.
  if (deep) it.runIf(hasOwnNetworksAnd())('with networks of its own', () => interrupt('SIGTERM', 143, '--network own'));
});

describe('a run whose harness is killed together with its guardian', () => {
  it('keeps its history, and has its nodes ended by `harness recover`: only after the harness is dead, and only once', async () => {
    const harness = await startAndPause();
    expect((await recover()).stdout).toMatch(/still going, left alone\n$/);
    await killWithGuardian(directory.path, harness);
    expect(await processesOf(latest)).toHaveLength(3);
    expect(readHistoryOf(latest).length).toBeGreaterThan(10);
    expect(await recover()).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/ended .*store-1 \(process \d+\)/),
    });
    expect(await processesOf(latest)).toEqual([]);
    expect(await recover()).toMatchObject({ code: 0, stdout: 'nothing to recover\n' });
  });
});
