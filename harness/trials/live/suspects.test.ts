import { describe, expect, it } from 'vitest';
import type { Rulings } from '../../../checkers/effects/index.ts';
import { entriesOf } from '../verdict/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, lostCharge, teamRulings } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';

describe('a trial that breaks the system, and has no probe of its own, is stuck', () => {
  const shop = { ...plainShop, mistake: 'no recovery', losesItsClient: true } as const;
  const rejecting: Rulings = {
    ...teamRulings,
    rulingOn: ({ kind }) => (kind === 'half done' ? { is: 'rejected', because: 'it must finish' } : undefined),
  };
  it.each([
    ['before other endings', ['lost-response api>db COMMIT', 'lost-response api>db UPDATE orders'], teamRulings],
    ['before a kill', ['kill-caller api>db COMMIT'], teamRulings],
    ['if its ending is rejected', ['lost-response api>db COMMIT'], rejecting],
  ])('%s', async (_, later, rulings) => {
    const only = [lostCharge, ...later.map((name) => `order: ${name}`)];
    const { verdict, endings } = await exploreSimulated(shop, { only, rulings });
    expect([verdict, endings.filter(({ trial }) => trial === lostCharge).map(({ kind }) => kind)]).toEqual([
      'invalid',
      ['stuck'],
    ]);
  });
});

it('takes it for an outage under load if the work of all later customers fails, and only waits for a retry', async () => {
  const shop = { ...plainShop, handOver: 'timer', givesUp: true, losesItsClient: true, notesRetries: true } as const;
  const load = simulatedLoad({ groupSize: 1, seed: 1 });
  const plan: typeof load.plan = (...given) => load.plan(...given).filter(({ name }) => name === lostCharge);
  const { endings, doubts } = await exploreSimulated(shop, { load: { ...load, plan } });
  expect([endings.map(({ kind }) => kind), doubts]).toEqual([['stuck'], []]);
});

it('probes after a trial with an ending before it confirms that of another', async () => {
  const shop = { ...plainShop, mistake: 'no recovery', losesItsClient: true } as const;
  const kill = 'order: kill-caller api>pay.example POST /charges';
  const { log } = await exploreSimulated(shop, { only: [lostCharge, kill] });
  const attempts = entriesOf(log, 'attempted');
  const after = attempts.slice(attempts.findIndex(({ trial }) => trial === kill) + 1);
  expect(after.slice(0, 2)).toMatchObject([{ purpose: 'probe' }, { purpose: 'repetition', trial: lostCharge }]);
});
