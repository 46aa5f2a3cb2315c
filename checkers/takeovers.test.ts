import { expect, it } from 'vitest';
import type { FaultRecord, RunEvidence } from '../core/evidence/index.ts';
import type { LeaseFacts, PointKind, TakeoverFacts } from '../core/evidence/takeover.ts';
import { checkEfficacy } from './efficacy.ts';
import { fencing } from './fencing/index.ts';
import { evidenceOf } from './test-support/evidence.ts';

function pauseAt(point: PointKind, holds: boolean, at = 3e9): FaultRecord {
  const request = { name: 'INSERT payouts', to: 'db', at: 0 };
  const facts: TakeoverFacts = {
    ...{ node: 'worker-1', role: 'worker', held: request, point, place: point, places: ['write', 'begin', 'commit'] },
    ...{ customers: [], pausedAt: 0, resumedAt: 4e9, staleWrite: { fate: 'refused', request }, work: [] },
    hadClaim: point !== 'claim',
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
  const unclaimed = withFacts(pauseAt('write', true), { hadClaim: false });
  expect(checkEfficacy(runOf(pauseAt('call', false), unclaimed)).verdict).toBe('unknown');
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

const withFacts = (fault: FaultRecord, more: Partial<TakeoverFacts>): FaultRecord => ({
  ...fault,
  facts: { ...fault.facts, job: 'pay', hadClaim: true, ...more },
});
const aged: LeaseFacts = { heldBy: 'store', names: ['jobs.locked_at'], endedBy: 'ageing' };
const inVain = (lease: LeaseFacts, job = 'pay'): FaultRecord => withFacts(pauseAt('commit', false), { lease, job });

it('counts a takeover after a claim however quick it is, and none before a claim however slow', () => {
  const after = (hadClaim: boolean, at: number) =>
    checkEfficacy(runOf(withFacts(pauseAt('write', true, at), { hadClaim }), inVain(aged)));
  expect(after(true, 1e8).verdict).toBe('valid');
  expect(after(false, 3e9)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/jobs.locked_at was aged.*expired jobs/),
  });
});

it('lets no takeover speak for the lease of another job', () => {
  const proven = withFacts(pauseAt('write', true), {});
  expect(checkEfficacy(runOf(proven, inVain(aged, 'mail'))).verdict).toBe('unknown');
  expect(checkEfficacy(runOf(proven, inVain({ heldBy: 'nothing', names: [] }, 'mail'))).verdict).toBe('valid');
});

it('names the kill for a queue without a lease, and leaves that question to the kills of `all`', () => {
  const under = (lease: LeaseFacts, isAll: boolean) => {
    const entries = [{ name: 'pause', nemesis: 'pause-leader', seam: '', state: 'hit' as const, faults: [] }];
    return checkEfficacy({ ...runOf(inVain(lease)), coverage: { entries, isAll, scope: [] } });
  };
  const none: LeaseFacts = { heldBy: 'nothing', names: [] };
  expect(under(none, false)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('kill:role=worker'),
  });
  expect(under(none, true).verdict).toBe('valid');
  expect(under({ heldBy: 'unknown', names: [] }, true).verdict).toBe('unknown');
});
