/** What a system repeats without any fault is a finding, and never the usual ending. */
import { describe, expect, it } from 'vitest';
import { rulingsOf } from '../../../checkers/effects/oracle/test-support/order.ts';
import { verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { findingsOf } from '../../../reports/findings/index.ts';
import { rejudge } from '../verdict/index.ts';
import { heldIn } from '../verdict/resume.ts';
import { plainShop } from './test-support/blueprints.ts';
import { type Explored, exploredIn, exploreSimulated } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';
import type { RaceName } from './test-support/racing.ts';

const only = ['lost-request', 'lost-response'];
const tablesOf = ({ journeys }: Explored) => journeys[0]?.effects.map((line) => line.split(' ')[0]);
const endingsOf = ({ endings }: Explored) => endings.map((one) => `${one.kind} ${verdictOfEnding(one)} (${one.trial})`);

describe.each(['explore', 'test'])('harness %s', (command) => {
  const run = (name: RaceName, accepted = '{}', isRepaired = false) =>
    exploreSimulated(
      { ...plainShop, race: { name, isRepaired } },
      {
        rulings: rulingsOf(accepted),
        ...(command === 'test' ? { load: simulatedLoad({ groupSize: 3, seed: 1 }) } : { only }),
      },
    );

  it.each<RaceName>([
    'always refunds twice',
    'often refunds twice',
    'at times refunds twice',
    'later refunds twice',
    'yet later refunds twice',
  ])('is invalid without faults if the system %s, and the baseline has one refund', async (name) => {
    const found = await run(name);
    expect([found.verdict, tablesOf(found)], found.summary).toEqual(['invalid', ['charges', 'orders', 'refunds']]);
    expect(findingsOf(found).map(({ headline }) => headline)).toEqual([
      expect.stringMatching(/^Doubled: .* refunds twice without faults$/),
    ]);
    expect(heldIn(found.log)).toEqual([]);
  });

  it('leaves a second refund that never comes again to review', async () => {
    const found = await run('once refunds twice');
    expect([found.verdict, endingsOf(found)]).toEqual(['unknown', ['doubled unknown (order: no fault)']]);
  });

  it.each<RaceName>([
    'always refunds twice',
    'two payments, two refunds',
    'two partial refunds',
    'two partial refunds beside a small payment',
    'a refund with two lines',
  ])('is valid for the sound form of: %s', async (name) => {
    const found = await run(name, '{}', true);
    expect([found.verdict, found.endings], found.summary).toEqual(['valid', []]);
  });

  it('is invalid if only some runs repeat other money', async () => {
    const found = await run('at times pays out twice');
    expect([findingsOf(found).map(({ verdict }) => verdict), tablesOf(found)]).toEqual([
      ['invalid'],
      ['orders', 'payouts'],
    ]);
  });

  it('asks for one review of any other repeat, and blames no trial for it', async () => {
    const found = await run('at times sends two parcels');
    expect([found.verdict, endingsOf(found), found.questions, tablesOf(found)]).toEqual([
      'unknown',
      ['review unknown (order: no fault)'],
      [],
      ['orders', 'parcels'],
    ]);
    const acceptance = found.endings[0]?.acceptance ?? '';
    const verdictWith = async (file: string) => (await exploredIn(rejudge(found.log, rulingsOf(file), ''))).verdict;
    expect(await verdictWith(acceptance)).toBe('valid');
    expect(await verdictWith(acceptance.replace('accept', 'reject'))).toBe('invalid');
    expect((await run('at times sends two parcels', acceptance)).verdict).toBe('valid');
  });

  it('still tries a journey whose call comes twice in some runs', async () => {
    const found = await run('at times calls twice');
    expect([found.doubts, found.questions, endingsOf(found)[0]]).toEqual([[], [], 'review unknown (order: no fault)']);
    expect(found.trials.filter(({ status }) => status === 'made').length).toBeGreaterThan(3);
  });
});
