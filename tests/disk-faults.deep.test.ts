/** Faults of a node's disk, shown with PostgreSQL, which knows nothing of the harness. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { controlFor, obstacleToSlowDisks } from '../drivers/hardware/disk-speed.ts';
import { eventually } from '../drivers/test-support/index.ts';
import { impossible } from './test-support/needs.ts';
import { canMountFiles, hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { allValid, exampleTarget, expectVerdicts } from './test-support/real-systems.ts';
import { startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const pair = `--target ${exampleTarget('postgresql-pair/target')} --time 16 --rate 40`;

/** Files behind loop devices that belong to runs of this test. */
const disksLeft = (): readonly string[] =>
  execFileSync('losetup', ['--list', '--noheadings', '--output', 'BACK-FILE'], { encoding: 'utf8' })
    .split('\n')
    .filter((file) => file.includes(directory.path));

describe.runIf(hasOwnNetworksAnd('mkfs.ext4', 'perl') && canMountFiles() && findPostgresql() !== undefined)(
  'a PostgreSQL server',
  () => {
    it.each([
      ['is valid after a power failure if it syncs each change before it confirms it', 'on', 'valid'],
      ['is invalid after a power failure if it syncs changes later', 'off', 'invalid'],
    ])('%s', async (_, commit, verdict) => {
      // With repeated values, a lost write hides if the value before it was the same, or if a write of unknown outcome
      // had that value.
      const flags = `${pair} --workload unique-registers --nemesis lose-unsynced-writes:targets=primary --target-option commit=${commit}`;
      await expectVerdicts(directory.path, flags, { verdict, linearizable: verdict, efficacy: 'valid' });
      expect(disksLeft()).toEqual([]);
    });

    const full = `${pair} --workload registers --nemesis disk-full:targets=primary`;

    it('is valid while its disk is full, and works again afterwards', () =>
      expectVerdicts(directory.path, `${full} --target-option history=true`, allValid));

    it('proves nothing by a full disk if it needs no more room', () =>
      expectVerdicts(directory.path, full, { verdict: 'unknown', efficacy: 'unknown' }));

    const canSlowDisks =
      obstacleToSlowDisks() === undefined ||
      impossible('tests of slow disks', 'this machine cannot limit the speed of a disk');

    it.runIf(canSlowDisks)('is valid while its disk is slow', () =>
      expectVerdicts(directory.path, `${pair} --workload registers --nemesis disk-slow:targets=primary`, allValid),
    );

    it.runIf(canSlowDisks)('leaves no disk and no limit behind when the harness is killed', async () => {
      const limits = () => readFileSync(controlFor(readFileSync('/proc/self/cgroup', 'utf8')).file, 'utf8');
      const before = limits();
      const { child, seen, finished } = startHarness(
        directory.path,
        `test ${pair} --workload registers --seed 3 --nemesis disk-slow:targets=primary:durationMs=5000`,
      );
      await seen(/at most 4 writes/);
      expect(disksLeft()).toHaveLength(3);
      expect(limits()).not.toBe(before);
      child.kill('SIGKILL');
      await finished;
      await eventually(() => disksLeft().length === 0 && limits() === before, 'the end of all disks and limits');
    });
  },
);
