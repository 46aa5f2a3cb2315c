/** A disk that fills in mid-run is the machine's failure, and neither the system's nor the harness's. */
import { execFileSync, spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { impossible } from './test-support/needs.ts';
import { nodesLeft, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'full-disk/target.ts');

it.for([
  ['while the harness writes', 'test --workload printing --time 20'],
  ['but for what the harness needs', 'test --workload quiet --time 3 --rate 2'],
  ['in an exploration', 'explore --lanes 1'],
])('ends a run with 6 and stops its nodes if the disk fills %s', async ([, command], { skip }) => {
  const { path: disk, remove } = temporaryDirectory();
  onTestFinished(remove);
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'tmpfs', disk]).status !== 0)
    skip(!impossible('tests with a full disk', 'only root can mount a tmpfs, on Linux'));
  onTestFinished(() => void execFileSync('umount', ['--lazy', disk]));

  const { code, stderr } = await runHarness(disk, `${command} --target ${target}`);
  expect([code, stderr]).toEqual([6, expect.stringContaining('the disk is full')]);
  expect(stderr).not.toContain('a bug in the harness');
  expect(nodesLeft(disk)).toEqual([]);
});
