import { expect, it } from 'vitest';
import type { TakeoverFacts } from '../../../../core/evidence/takeover.ts';
import { loadProofs, loadRules } from '../../../../harness/registry.ts';
import { hostile, smallInput, smallResult } from '../../../test-support/small.ts';
import { reportPage } from '../../page.ts';

const [proofs, rules] = await Promise.all([loadProofs(), loadRules()]);

const request = { name: 'INSERT payouts', to: 'db', at: 10e9 };
const alone: TakeoverFacts = {
  node: 'worker-1',
  role: 'worker',
  held: request,
  point: 'write',
  place: 'INSERT payouts',
  places: ['INSERT payouts', 'COMMIT'],
  customers: [],
  pausedAt: 10e9,
  resumedAt: 15e9,
  staleWrite: { fate: 'applied', request },
  work: [{ node: 'worker-2', from: 12.5e9, to: 12.5e9, requests: 1 }],
};
const successor = { node: 'worker-2', at: 12.5e9, how: 'took over', request } as const;
const applied: TakeoverFacts = { ...alone, successor };
const refused: TakeoverFacts = { ...applied, staleWrite: { fate: 'refused', request } };

/** `blamed`: the position of the pause that a violation names. */
function pageOf(pauses: readonly Partial<TakeoverFacts>[], blamed?: number): Promise<string> {
  const fault = { nemesis: 'pause-leader', targets: ['worker-1'], startedAt: 10e9, healedAt: 15e9 };
  const faults = pauses.map((facts, at) => ({
    ...fault,
    id: `pause-${at}`,
    facts,
    proofs: [{ claim: 'another node took over', holds: facts.successor !== undefined }],
  }));
  const evidence = [{ kind: 'violation', summary: 'Paid twice.', data: { fault: `pause-${blamed}` } }] as const;
  const effects = smallResult(blamed === undefined ? {} : { verdict: 'invalid', evidence });
  return reportPage(smallInput({ effects }, { evidence: { faults } }), { script: '', style: '' }, proofs, rules);
}

const textOf = (page: string): string => page.replace(/<[^>]*>/g, '');

it.each([
  [applied, /worker-2 took over after 2\.50? s.*its stale INSERT payouts was applied/],
  [refused, /its stale INSERT payouts was refused/],
  [{ ...applied, staleWrite: { fate: 'never sent' } }, /its stale write was never sent/],
  [{ ...applied, successor: { ...successor, how: 'blocked' } }, /waited for worker-1’s lock.*its delayed INSERT/],
] as const)('tells the takeover, and what became of the write: %#', async (pause, story) => {
  expect(textOf(await pageOf([pause]))).toMatch(story);
});

it('calls no write stale if no node took over, and names the points that were not tried', async () => {
  const text = textOf(await pageOf([alone]));
  expect(text).toContain('In 0 of 1 pause,');
  expect(text).toContain('No node was paused before COMMIT.');
  expect(text).not.toContain('stale');
});

it('draws even the shortest work, at its time', async () => {
  expect(await pageOf([applied])).toMatch(/<rect class="served"[^>]* x="50.00%"[^>]* width="0.40%"/);
});

it('marks an applied write as wrong only if a violation names its pause', async () => {
  expect(await pageOf([applied])).not.toContain('numbered is-invalid');
  expect(await pageOf([applied], 7)).not.toContain('numbered is-invalid');
  expect(await pageOf([applied], 0)).toContain('numbered is-invalid');
});

it('shows the pause of the violation on the first screen', async () => {
  const [top = ''] = (await pageOf([refused, { ...applied, node: 'worker-3' }], 1)).split('<section');
  expect(textOf(top)).toContain('worker-3 was paused before INSERT payouts reached db.');
});

it('draws one picture for each outcome of 30 pauses, and unfolds the refused write', async () => {
  const page = await pageOf([alone, ...Array.from({ length: 27 }, () => applied), refused, refused]);
  expect(page.match(/<figure class="takeover"/g)).toHaveLength(3);
  expect(page.match(/<details open>.*?<\/summary>/g)).toEqual([expect.stringMatching(/2 × before.*was refused/)]);
  expect(page).toContain(', and 17 more');
});

it('folds most of 30 pauses that had no takeover, and counts them', async () => {
  expect(await pageOf(Array.from({ length: 30 }, () => alone))).toContain('<summary>22 more faults, not proven<');
});

it('is left out if the fault caught no node at work', async () => {
  expect(await pageOf([{}])).not.toContain('id="proofs"');
});

it('keeps names as text', async () => {
  const held = { ...request, name: hostile, to: hostile };
  expect(await pageOf([{ ...applied, node: hostile, place: hostile, held }], 0)).not.toContain(hostile);
});
