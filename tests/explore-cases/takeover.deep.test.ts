/** `pause-leader` on services that don't describe their leader, in both commands. */
import { describe, expect, it } from 'vitest';
import { findingsOf } from '../../reports/findings/index.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import type { FinishedRun } from '../test-support/whole-run.ts';
import { explore, type Flags, patient, projectOf, type Report } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

const flagsOf = (mode: string, fix: string): Flags => ({
  command: 'sh journey.sh',
  horizon: '4s',
  options: { MODE: mode, FIX: fix },
});

const explored = (mode: string, fix: string): Promise<Report> =>
  explore('stale-worker', { ...flagsOf(mode, fix), only: ['pause-leader'] });

async function underLoad(mode: string, fix: string): Promise<FinishedRun> {
  const project = await projectOf('stale-worker');
  return project.test({ ...flagsOf(mode, fix), more: ['--nemesis', 'pause-leader', '--time', '25', '--rate', '3'] });
}

describe.runIf(hasOwnNetworksAnd('psql'))('a paused worker', patient, () => {
  describe.each(['elected', 'serial'])('%s', (mode) => {
    it('pays twice in a trial, and fencing is named', async () => {
      const report = await explored(mode, 'off');
      expectFinding(report, 'doubled', /\+payouts/);
      expect(findingsOf(report.exploration).map(({ fix }) => fix)).toEqual(['fencing']);
    });

    it('passes the trial with a fence', async () => {
      const report = await explored(mode, 'on');
      expectVerdict(report, 'valid');
      // Only a lease that has come back to its first owner shows this, whichever node has led at the start.
      if (mode === 'elected') expect(report.exploration.notCompared?.map(({ name }) => name)).toContain('leader.token');
    });

    it('pays twice under load', async () => {
      const { code, stdout } = await underLoad(mode, 'off');
      expect(code, stdout).toBe(1);
      expect(stdout).toContain('payouts');
    });

    it('is valid under load with a fence', async () => {
      const { code, stdout } = await underLoad(mode, 'on');
      expect(code, stdout).toBe(0);
      expect(stdout).toContain('Takeover proven');
    });
  });

  it('is a second leader if it renews the lease of its successor', async () => {
    const { code, stdout } = await underLoad('renewing', 'off');
    expect([code, stdout]).toEqual([1, expect.stringContaining('TWO LEADERS')]);
  });

  it('is none if it steps down', async () => {
    const { code, stdout } = await underLoad('renewing', 'on');
    expect(code, stdout).toBe(0);
  });

  it('proves nothing under load if its job is never taken over, although the other node works', async () => {
    const { code, stdout } = await underLoad('locked', 'off');
    expect(code, stdout).toBe(2);
    expect(stdout).toMatch(/kill:role=api/);
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('the job of a killed worker', patient, () => {
  async function killed(fix: string, ...more: string[]): Promise<FinishedRun> {
    const project = await projectOf('slow-reaper');
    const flags = { ...flagsOf('usual', fix), horizon: '2s' };
    return project.test({ ...flags, more: ['--nemesis', 'kill', '--rate', '2', ...more] });
  }

  it('is not lost if a reaper comes, however short the horizon is', async () => {
    const { code, stdout } = await killed('on');
    expect(code, stdout).toBe(0);
  });

  it('is not called lost if the budget ends the wait for its reaper', async () => {
    const { code, stdout } = await killed('off', '--budget', '1m');
    expect([code, stdout]).toEqual([2, expect.stringContaining('the budget was used up')]);
  });

  it('is lost if none comes, and the run says how long it has waited', async () => {
    const { code, stdout } = await killed('off');
    expect(code, stdout).toBe(1);
    expect(stdout).toContain('No reaper has freed the claim in orders.taken_at within 130s');
  });
});
