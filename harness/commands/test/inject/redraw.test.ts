import { expect, it } from 'vitest';
import type { FaultRecord } from '../../../../core/evidence/index.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { redrawPairs } from './redraw.ts';

const planned = ['usual', 'rare'].flatMap((request, at): PlannedFault[] => {
  const pick = { failure: 'late', from: 'api', to: 'db', request };
  return [
    { id: `random-pair-${at + 1}-request`, nemesis: 'random-pair', atMs: 0, options: {}, pick },
    { id: `random-pair-${at + 1}-kill`, nemesis: 'kill', atMs: 100, options: {} },
  ];
});

function recordOf({ id, nemesis, pick }: PlannedFault): FaultRecord {
  const proofs = [{ claim: 'it hit', holds: pick?.request !== 'rare' }];
  return { id, nemesis, targets: ['api'], startedAt: 0, healedAt: 1, proofs, facts: {} };
}

it('gives a request that never came a head start, and then takes another', async () => {
  const records = planned.map(recordOf);
  const made: string[] = [];
  await redrawPairs(planned, records, (pair) => {
    records.push(...pair.map(recordOf));
    made.push(...pair.map(({ id, pick, atMs }) => `${id} ${pick?.request ?? atMs}`));
    return Promise.resolve();
  });
  expect(made).toEqual([
    'random-pair-2.2-request rare',
    'random-pair-2.2-kill 5100',
    'random-pair-2.3-request usual',
    'random-pair-2.3-kill 10100',
  ]);
});
