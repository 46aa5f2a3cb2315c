/** Faults that break the machine of a node, whatever program it runs: here PostgreSQL and etcd, which know nothing of the harness. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { controlFor, obstacleToSlowDisks } from '../drivers/hardware/disk-speed.ts';
import { eventually } from '../drivers/test-support/index.ts';
import { canMountFiles, hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { type FinishedRun, runHarness, startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const examples = path.resolve(import.meta.dirname, '../examples');
const directory = temporaryDirectory();
afterAll(() => directory.remove());

const lineOf = (target: string, rest: string, workload = 'registers'): string =>
  `test --target ${examples}/${target}.ts --workload ${workload} --time 25 --rate 40 --seed 3 --json ${rest}`;
const run = (target: string, rest: string): Promise<FinishedRun> => runHarness(directory.path, lineOf(target, rest));

const outcomeOf = (finished: FinishedRun) => {
  const { verdict, checkers } = finished.report();
  return { verdict, linearizable: checkers['linearizable']?.verdict, efficacy: checkers['efficacy']?.verdict };
};

/** Files behind loop devices that belong to runs of this test. */
const disksLeft = (): readonly string[] =>
  execFileSync('losetup', ['--list', '--noheadings', '--output', 'BACK-FILE'], { encoding: 'utf8' })
    .split('\n')
    .filter((file) => file.includes(directory.path));

describe.runIf(hasOwnNetworksAnd('mkfs.ext4', 'perl') && canMountFiles() && findPostgresql() !== undefined)(
  'a PostgreSQL server with a disk of its own',
  () => {
    const powerFailure = '--nemesis lose-unsynced-writes:targets=primary';

    it.each([
      ['is valid after a power failure if it syncs each change before it confirms it', 'on', 'valid'],
      ['is invalid after a power failure if it syncs changes later', 'off', 'invalid'],
    ])('%s', async (_, commit, expected) => {
      // With repeated values, a lost write hides if the value before it was the same, or if a write of unknown outcome had that value.
      const line = lineOf('postgresql-pair/target', `${powerFailure} --target-option commit=${commit}`, 'unique-registers');
      const finished = await runHarness(directory.path, line);
      expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: expected, linearizable: expected, efficacy: 'valid' });
      expect(disksLeft()).toEqual([]);
    });

    it('is valid while its disk is full, and works again afterwards', async () => {
      const finished = await run('postgresql-pair/target', '--nemesis disk-full:targets=primary --target-option history=true');
      expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
    });

    it('proves nothing by a full disk if it needs no more room', async () => {
      const finished = await run('postgresql-pair/target', '--nemesis disk-full:targets=primary');
      expect(outcomeOf(finished), finished.stderr).toMatchObject({ verdict: 'unknown', efficacy: 'unknown' });
    });

    it.skipIf(obstacleToSlowDisks() !== undefined)('is valid while its disk is slow', async () => {
      const finished = await run('postgresql-pair/target', '--nemesis disk-slow:targets=primary');
      expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
    });

    it.skipIf(obstacleToSlowDisks() !== undefined)('leaves no disk and no limit behind when the harness is killed', async () => {
      const limits = () => readFileSync(controlFor(readFileSync('/proc/self/cgroup', 'utf8')).file, 'utf8');
      const before = limits();
      const { child, seen, finished } = startHarness(
        directory.path,
        lineOf('postgresql-pair/target', '--nemesis disk-slow:targets=primary:durationMs=5000'),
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

describe.runIf(hasOwnNetworksAnd('faketime', 'etcd') && findPostgresql() !== undefined)('a wrong clock', () => {
  it.each([
    ['the header `Date`', 'service'],
    ['a query of the target', 'primary'],
  ])('is shown by %s', async (_, node) => {
    const finished = await run('postgresql-pair/target', `--nemesis clock-skew:targets=${node}:offsetMs=-20000`);
    expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
  });

  it('proves nothing for a program in Go, which does not see it', async () => {
    const finished = await run('etcd/target', '--nemesis clock-skew:targets=one');
    expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'unknown', linearizable: 'valid', efficacy: 'unknown' });
  });
});

it.runIf(hasOwnNetworksAnd('etcd'))('etcd is valid while packets between its nodes are lost', async () => {
  const finished = await run('etcd/target', '--nemesis packet-loss:targets=all');
  expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
});

it.runIf(hasOwnNetworksAnd('etcd'))('etcd is valid while its nodes are upgraded one after the other', async () => {
  const finished = await runHarness(
    directory.path,
    `test --target ${import.meta.dirname}/test-support/upgraded-etcd.ts --workload registers --time 30 --rate 40 --seed 3 --json --nemesis upgrade`,
  );
  expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
  for (const node of ['etcd-1', 'etcd-2', 'etcd-3']) {
    const lines = readFileSync(path.join(finished.report().runDirectory, 'logs', `${node}.log`), 'utf8').split('\n');
    const isJson = lines.filter((line) => line !== '').map((line) => line.startsWith('{'));
    expect([isJson[0], isJson.at(-1)], node).toEqual([false, true]);
  }
});
