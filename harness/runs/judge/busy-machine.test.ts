import { describe, expect, it } from 'vitest';
import type { Run } from '../run.ts';
import { blameMachine } from './busy-machine.ts';

const samples = (...others: number[]) =>
  others.map((share, at) => ({ from: at * 5e9, to: (at + 1) * 5e9, others: share, steal: 0, waited: 0.9, stalled: 0 }));

const blame = (seen: Partial<Run['seen']>, config = {}) =>
  blameMachine({ config, workload: { defaults: { ratePerSecond: 30 } }, seen } as Run);

describe('the machine', () => {
  it('is named when other processes took its CPUs, with a rate below that of the run', () => {
    expect(blame({ cpuUnderLoad: samples(0.8, 0.8, 0) }, { rate: 100 })).toBe(
      'this machine was too busy for the run: processes outside the run took 80 % of the CPUs; try --rate 50, or a quieter machine',
    );
  });

  it('is not named for a short disturbance, or for a target that uses up the CPUs itself', () => {
    expect(blame({ cpuUnderLoad: samples(0.8, 0, 0, 0, 0) })).toBeUndefined();
    expect(blame({ cpuUnderLoad: samples(0.8) }, { attach: 'shop' })).toBeUndefined();
    expect(blame({})).toBeUndefined();
  });

  it('is named when it did not serve the lowest rate of the warm-up', () => {
    const fitted = { ratePerSecond: 5, addedMs: 6000 };
    expect(blame({ fitted: { ...fitted, isServed: false } })).toMatch(/too slow .* --rate 2\.5,/);
    expect(blame({ fitted: { ...fitted, isServed: true } })).toBeUndefined();
  });
});
