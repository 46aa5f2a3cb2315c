/** A lock that a killed service keeps is no mere bookkeeping. The run tries what it blocks. */
import { describe, expect, it } from 'vitest';
import { questionsOf } from '../../../core/evidence/exploration.ts';
import { readRulings } from '../../rulings/index.ts';
import { allRows } from '../../system/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, madeIn } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';
import type { RaceName } from './test-support/racing.ts';
import type { SimulatedSystem } from './test-support/system.ts';

const ofRequest = 'kill-caller api>db UPDATE orders';
const ofJob = 'kill-caller worker>db INSERT labels';

describe.each(['explore', 'test'])('in harness %s', (command) => {
  const run = (name: RaceName, isRepaired: boolean, ...only: string[]) =>
    exploreSimulated(
      { ...plainShop, race: { name, isRepaired } },
      {
        only,
        rulings: readRulings(''),
        timersMs: 60_000,
        ...(command === 'test' && { load: simulatedLoad({ groupSize: 1, seed: 1 }) }),
      },
    );

  describe.each([
    ['lock of a request', ofRequest, /orders.locked_by is never released.*POST \/pay gets 503/],
    ['lock of a job', ofJob, /orders.locked_by is never released.*POST \/cancel gets 409/],
  ] as const)('the %s', (name, trial, words) => {
    it('locks its customer out', async () => {
      const { verdict, summary, endings } = await run(name, false, trial);
      expect(verdict, summary).toBe('invalid');
      expect(endings).toMatchObject([{ kind: 'locked out', fix: 'lease', summary: expect.stringMatching(words) }]);
    });

    it('passes once it is repaired', async () => {
      const explored = await run(name, true, trial);
      expect(madeIn(explored)).toContain(`order: ${trial}`);
      expect(explored.endings, explored.summary).toEqual([]);
    });

    it('is no bug if a reaper releases it after many horizons', async () => {
      const { verdict, summary, endings } = await run(`${name}, with a slow reaper`, false, trial);
      expect(verdict, summary).not.toBe('invalid');
      expect(endings.map(({ kind }) => kind)).not.toContain('locked out');
    });
  });

  it('a lock that blocks nothing of the journey is a question', async () => {
    const explored = await run('lock of a job that blocks no step', false, ofJob);
    expect([explored.verdict, questionsOf(explored).map(({ name }) => name)]).toEqual([
      'unknown',
      ['orders.locked_by'],
    ]);
  });

  it('a lock that blocks later customers is an outage, also if the next trials expect no success', async () => {
    const trial = 'order: lost-request api>db UPDATE tills #2';
    const { verdict, summary, endings } = await run('lock of all customers', false, trial, 'client>api');
    expect(verdict, summary).toBe('invalid');
    expect(endings).toContainEqual(expect.objectContaining({ kind: 'stuck', trial }));
  });
});

it.each([
  ['a minute', 60_000, 'valid'],
  ['a day', 86_400_000, 'unknown'],
])('a lock that is a key, and blocks the second try for %s', async (_, lifeMs, expected) => {
  const system = (simulated: SimulatedSystem): SimulatedSystem => {
    const expiring: typeof simulated.state.expiring = async () =>
      (await simulated.state.read()).tables
        .flatMap((table) => (table.name === 'lock_keys' ? [...allRows(table).keys()] : []))
        .map((key) => ({ table: 'lock_keys', key, value: '', endsMs: Date.now() + lifeMs }));
    return { ...simulated, state: { ...simulated.state, expiring } };
  };
  const shop = { ...plainShop, race: { name: 'lock in a key', isRepaired: false } } as const;
  const only = ['kill-caller api>db INSERT lock_keys'];
  const { verdict, summary } = await exploreSimulated(shop, { only, system, rulings: readRulings('') });
  expect(verdict, summary).toBe(expected);
});
