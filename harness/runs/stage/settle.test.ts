import { describe, expect, it } from 'vitest';
import type { Activity } from '../../workloads/journeys/quiet/index.ts';
import { Settler } from './settle.ts';

/**
 * A horizon of 5 s, so the patience is 20 s. `pass` lets time go by in which the system changes, rests, or is stalled.
 */
function beginWait() {
  const state = { now: 0, changedAt: 0, stalled: 0 };
  const settler = new Settler({
    horizonMs: 5000,
    clock: { now: () => state.now, sleep: async () => undefined },
    stalls: { totalNs: () => state.stalled },
    activity: state as unknown as Activity,
    startNodes: async () => ({ isWhole: true, remarks: [] }),
  });
  const pass = (seconds: number, how: 'change' | 'rest' | 'stall') => {
    state.now += seconds * 1e9;
    if (how === 'change') state.changedAt = state.now;
    if (how === 'stall') state.stalled += seconds * 1e9;
  };
  const wait = settler.beginWait();
  return { wait, pass, look: () => wait.look(async () => undefined) };
}

describe('the horizon', () => {
  it('is over when nothing has changed for so long', async () => {
    const { pass, look } = beginWait();
    pass(3, 'change');
    pass(4, 'rest');
    expect(await look()).toMatchObject({ calmMs: 4000, isHorizonOver: false });
    pass(1, 'rest');
    expect(await look()).toMatchObject({ isHorizonOver: true, isTorn: false, isOverdue: false });
  });

  it('does not pass while the harness is stalled', async () => {
    const { pass, look } = beginWait();
    pass(1, 'rest');
    pass(60, 'stall');
    expect(await look()).toMatchObject({ calmMs: 1000, isHorizonOver: false });
    pass(1, 'change');
    pass(5, 'rest');
    expect(await look()).toMatchObject({ isHorizonOver: true, isOverdue: false });
  });

  it('is not over for a look during which something changed', async () => {
    const { wait, pass } = beginWait();
    pass(9, 'rest');
    expect(await wait.look(async () => pass(1, 'change'))).toMatchObject({ isTorn: true, isHorizonOver: false });
  });

  it('begins again with progress', async () => {
    const { wait, pass, look } = beginWait();
    pass(9, 'rest');
    wait.markProgress();
    pass(1, 'rest');
    expect(await look()).toMatchObject({ calmMs: 1000 });
  });

  it('is given up after the patience, which begins at the first look', async () => {
    const { pass, look } = beginWait();
    pass(60, 'change');
    expect((await look()).isOverdue).toBe(false);
    pass(21, 'change');
    expect((await look()).isOverdue).toBe(true);
  });
});
