/** Parked and serial explorations give the same endings. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import { entriesOf } from '../../explore/verdict/log.ts';
import { type Blueprint, type Mistake, mistakes, plainShop, shopsWith } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated } from './test-support/index.ts';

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
