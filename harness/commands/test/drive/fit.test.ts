import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../core/history/index.ts';
import { createRemarks } from '../../../runs/remarks.ts';
import type { Run } from '../../../runs/run.ts';
import { prepareToFit } from './fit.ts';

/** Fits 30 operations a second to a machine that serves `capacity` of them, on virtual time. */
async function fitTo(capacity: number, { others = 'open', warmUpMs = 2000, cpuShare = 1.1 } = {}) {
  const operations: Partial<Operation>[] = [];
  const seen: Partial<Run['seen']> = {};
  const remarks = createRemarks(() => undefined);
  let time = 0;
  const sleep = async (ms: number) => {
    for (const end = time + ms * 1e6; time < end; time += 1e9) {
      for (let number = 0; number < (seen.fitted?.ratePerSecond ?? 30); number += 1) {
        const call = { process: operations.length, f: 'write', time };
        const isLate = number >= capacity && others === 'queued';
        operations.push({ ...call, type: 'invoke', intended: isLate ? time - 1.5e9 : time });
        if (number < capacity || isLate) operations.push({ ...call, type: 'ok' });
        else if (others === 'shed')
          operations.push({ ...call, type: 'fail', error: { code: 'overloaded', message: '' } });
      }
    }
  };
  const workload = { defaults: { ratePerSecond: 30 } };
  const run = {
    plan: { warmUpMs },
    clock: { now: () => time, sleep },
    workload,
    recorder: { operations },
    remarks,
    seen,
  };
  const fitLoad = await prepareToFit(run as unknown as Run, async () => cpuShare);
  await fitLoad?.(new AbortController().signal);
  return { fitted: seen.fitted, remarks: remarks.all, tookMs: time / 1e6 };
}

describe('the warm-up', () => {
  it('keeps a rate that is served, and takes no longer than planned', async () => {
    expect(await fitTo(28)).toEqual({ fitted: undefined, remarks: [], tookMs: 2000 });
  });

  it.each(['open', 'shed', 'queued'])('lowers the rate until no operations are %s, and says so', async (others) => {
    expect(await fitTo(10, { others })).toEqual({
      fitted: { ratePerSecond: 8, addedMs: 4000, isServed: true },
      remarks: [{ text: expect.stringContaining('from 30 to 8 operations a second'), preventsValid: false }],
      tookMs: 6000,
    });
  });

  it('begins low on a machine that gives the harness half a CPU', async () => {
    expect((await fitTo(10, { cpuShare: 0.5 })).fitted).toEqual({ ratePerSecond: 8, addedMs: 0, isServed: true });
  });

  it('ends at a sixth of the rate, and records that this was not served either', async () => {
    expect((await fitTo(1)).fitted).toEqual({ ratePerSecond: 5, addedMs: 6000, isServed: false });
  });

  it('judges nothing if it is too short to tell', async () => {
    expect(await fitTo(1, { warmUpMs: 1000 })).toEqual({ fitted: undefined, remarks: [], tookMs: 0 });
  });
});
