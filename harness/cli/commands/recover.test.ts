import { describe, expect, it } from 'vitest';
import type { Recovery } from '../../../drivers/index.ts';
import { describeRecoveries } from './recover.ts';

const recovery = (recovered: Partial<Recovery>): Recovery => ({
  runDirectory: '/project/runs/orders/1',
  outcome: 'recovered',
  ended: [],
  notOurs: [],
  left: [],
  elsewhere: { removed: [], left: [] },
  ...recovered,
});

describe('harness recover', () => {
  it('says so if there is nothing to do', () => {
    expect(describeRecoveries([], '/project')).toBe('nothing to recover\n');
    expect(
      describeRecoveries([recovery({ outcome: 'nothing-left' }), recovery({ outcome: 'no-journal' })], '/project'),
    ).toBe('nothing to recover\n');
  });

  it('names every process that it ended, could not end, or left alone', () => {
    const text = describeRecoveries(
      [
        recovery({ ended: [{ node: 'order-1', pid: 11 }, { pid: 12 }], left: [{ node: 'order-2', pid: 13 }] }),
        recovery({
          runDirectory: '/project/runs/orders/2',
          outcome: 'nothing-left',
          notOurs: [{ node: 'order-3', pid: 14 }],
        }),
        recovery({ runDirectory: '/project/runs/orders/3', outcome: 'harness-alive' }),
        recovery({
          runDirectory: '/project/runs/orders/4',
          elsewhere: { removed: ['2 nodes on a'], left: ['the nodes on b: no answer'] },
        }),
        recovery({
          runDirectory: '/project/runs/orders/5',
          elsewhere: { removed: [], healed: ['resumed order-2'], left: [] },
        }),
      ],
      '/project',
    );
    expect(text.split('\n')).toEqual([
      'runs/orders/1: ended order-1 (process 11), process 12',
      'runs/orders/1: could not end order-2 (process 13)',
      'runs/orders/2: left order-3 (process 14) alone: not started by this run',
      'runs/orders/3: still going, left alone',
      'runs/orders/4: removed 2 nodes on a',
      'runs/orders/4: could not remove the nodes on b: no answer',
      'runs/orders/5: resumed order-2',
      '',
    ]);
  });

  it('says that more may be left of a run with a damaged journal', () => {
    const damaged = recovery({
      outcome: 'unreadable',
      reason: 'journal.jsonl:2 is not a journal entry: {"en',
      ended: [{ pid: 11 }],
    });
    expect(describeRecoveries([damaged], '/project').split('\n')).toEqual([
      'runs/orders/1: ended process 11',
      'runs/orders/1: its journal is damaged, so more of this run may be left: journal.jsonl:2 is not a journal entry: {"en',
      '  Look for its nodes and containers yourself, then delete the directory of the run.',
      '',
    ]);
  });
});
