import { expect, it } from 'vitest';
import type { FaultRecord, RunEvidence } from '../core/evidence/index.ts';
import type { PointKind, TakeoverFacts } from '../core/evidence/takeover.ts';
import { checkEfficacy } from './efficacy.ts';
import { fencing } from './fencing/index.ts';
import { evidenceOf } from './test-support/evidence.ts';

function pauseAt(point: PointKind, holds: boolean, at = 3e9): FaultRecord {
  const request = { name: 'INSERT payouts', to: 'db', at: 0 };
  const facts: TakeoverFacts = {
    ...{ node: 'worker-1', role: 'worker', held: request, point, place: point, places: ['write', 'begin', 'commit'] },
    ...{ customers: [], pausedAt: 0, resumedAt: 4e9, staleWrite: { fate: 'refused', request }, work: [] },
    ...(holds && { successor: { node: 'worker-2', at, how: 'took over', request } }),
  };
  const proofs = [{ claim: 'another node took over', holds }];
  return { id: point, nemesis: 'pause-leader', targets: ['worker-1'], startedAt: 0, healedAt: 5e9, proofs, facts };
}

const runOf = (...faults: FaultRecord[]): RunEvidence =>
  evidenceOf({ faults, nemeses: ['pause-leader'], workload: 'command' });

it('needs one takeover, and names the fate of its stale write and the points that were not tried', () => {
  const { verdict, summary } = checkEfficacy(runOf(pauseAt('write', true), pauseAt('commit', false)));
  expect(verdict).toBe('valid');
  expect(summary).toMatch(/proven.*INSERT payouts was refused.*No node was paused before begin;/);
});

it('is unknown without a takeover, or with one only of work that the node had not claimed', () => {
  expect(checkEfficacy(runOf(pauseAt('write', false)))).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/4 s.*--horizon/),
  });
  expect(checkEfficacy(runOf(pauseAt('write', false), pauseAt('claim', true))).verdict).toBe('unknown');
  expect(checkEfficacy(runOf(pauseAt('call', false), pauseAt('write', true, 3e8))).verdict).toBe('unknown');
});

it('does not ask for tokens', () => {
  expect(fencing.applies?.(runOf(pauseAt('write', true)))).toBe(false);
});

it('demands only the pause of a leader that a random pair has drawn, and says that none took over', () => {
  const drawn = { ...pauseAt('write', false), id: 'random-pair-1-pause-leader-1' };
  const judged = (holds: boolean) => {
    const faults = [{ ...drawn, proofs: [{ claim: 'it was paused', holds }, ...drawn.proofs] }];
    return checkEfficacy(evidenceOf({ faults, nemeses: ['random-pair'] }));
  };
  expect(judged(true)).toMatchObject({ verdict: 'valid', summary: expect.stringContaining('No takeover') });
  expect(judged(false).verdict).toBe('unknown');
});
