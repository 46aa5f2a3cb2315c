/** Parked and serial explorations give the same endings. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import type { Rulings } from '../logic/policy/accept-file.ts';
import { entriesOf } from '../logic/verdict/log.ts';
import { type Blueprint, type Mistake, mistakes, plainShop, shopsWith } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge, teamRulings } from './test-support/index.ts';

const endingsOf = ({ verdict, trials, endings }: Explored) => ({
  verdict,
  endings: endings.map(({ id, kind, summary, isConfirmed }) => [id, kind, summary, isConfirmed]).sort(),
  trials: trials.flatMap(({ name, status, endings: own }) => (own.length > 0 ? [[name, status, own.toSorted()]] : [])),
});

const parkedIn = ({ log }: Explored) => entriesOf(log, 'observed').filter(({ parkedAtMs }) => parkedAtMs !== undefined);

async function expectAsSerial(shop: Blueprint, only: string[] = []) {
  const [parked, serial] = [
    await exploreSimulated(shop, { only }),
    await exploreSimulated(shop, { only, isSerial: true }),
  ];
  expect(endingsOf(parked)).toEqual(endingsOf(serial));
  return { parked, serial };
}

const sentBackIn = ({ log }: Explored) => entriesOf(log, 'sent back').flatMap(({ trials }) => trials);
const lastMsOf = ({ log }: Explored) => log.at(-1)?.atMs ?? 0;

/** Each failure of the charge leaves a loss. */
const losing = { ...plainShop, mistake: 'swallowed error', effect: 'invoice', handOver: 'timer' } as const;

it('one horizon serves several trials', async () => {
  const shop = { ...plainShop, handOver: 'timer', mistake: 'retry only at start' } as const;
  const { parked, serial } = await expectAsSerial(shop, ['lost-re', 'error']);
  expect([parkedIn(parked).length > 2, parkedIn(serial).length]).toEqual([true, 0]);
  expect(lastMsOf(parked)).toBeLessThan(lastMsOf(serial));
});

it('a system that leaves no ending is explored one trial after another', async () => {
  const explored = await exploreSimulated({ ...plainShop, handOver: 'timer' }, { only: ['lost-re', 'error'] });
  expect([explored.verdict, parkedIn(explored), sentBackIn(explored)]).toEqual(['valid', [], []]);
});

it('a parked trial that a timer puts right is made again alone', async () => {
  const { parked } = await expectAsSerial(losing, ['lost-request api>db']);
  expect(sentBackIn(parked)).toContain('order: lost-request api>db UPDATE orders');
  expect(entriesOf(parked.log, 'late')).toEqual([]);
});

it('nothing is killed while a trial is parked', async () => {
  const shop = { ...plainShop, handOver: 'timer', mistake: 'retry only at start' } as const;
  const { parked } = await expectAsSerial(shop, ['lost-request', 'error', 'kill-caller']);
  expect([parkedIn(parked).length > 0, sentBackIn(parked)]).toEqual([true, []]);
});

describe('a trial that breaks the system, and has no probe of its own, is stuck', () => {
  const shop = { ...plainShop, mistake: 'no recovery', losesItsClient: true } as const;
  const rejecting: Rulings = {
    ...teamRulings,
    rulingOn: ({ kind }) => (kind === 'half done' ? { is: 'rejected', because: 'it must finish' } : undefined),
  };
  it.each([
    ['before parked ones', ['lost-response api>db COMMIT', 'lost-response api>db UPDATE orders'], teamRulings],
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

it('any shop has the same endings', async () => {
  const shops = fc
    .tuple(
      fc.constantFrom(...(Object.keys(mistakes) as Mistake[])).chain(shopsWith),
      fc.constantFrom(undefined, 900, 2500),
    )
    .map(([shop, recountsAfterMs]) => ({ ...shop, recountsAfterMs }));
  await fc.assert(
    fc.asyncProperty(shops, async (shop) => void (await expectAsSerial(shop))),
    { numRuns: deep ? 150 : 2 },
  );
});
