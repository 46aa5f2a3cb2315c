/**
 * `system.race`, and `t.race` where nothing schedules it. The race of `seat` is planted, that of `deposit` repaired.
 */
import { run } from 'seamproof';
import { seamproof } from 'seamproof/vitest';
import { afterAll, describe, expect } from 'vitest';
import { deposit, seat } from './races/journeys.ts';
import { plantedTarget } from './races/planted.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { readHistoryOf, temporaryDirectory } from './test-support/whole-run.ts';

const { path: runsDirectory, remove } = temporaryDirectory();
afterAll(remove);

const canRun = hasOwnNetworksAnd('psql', 'redis-server');
const target = plantedTarget(runsDirectory, ['seat']);
const targetOption = 'RACE=seat';
// This system outlives `afterAll`, so its run can't lie in the temporary folder.
const test = seamproof(target, { targetOption });

describe.runIf(canRun)('system.race', () => {
  test('rejects a planted race, and tells it in two columns', async ({ system }) => {
    await expect(system.race(seat)).rejects.toThrow(/^INVALID.*TWO WINNERS.*\bann +│ bob\n.*is held for/s);
  });

  test('repeats the schedule that it is given', async ({ system }) => {
    const racing = system.race(seat, { only: 'bob after api>db INSERT bookings' });
    await expect(racing).rejects.toThrow(/^INVALID.*ann overtakes bob after INSERT bookings/s);
  });

  test('resolves with the schedules of a repaired race', async ({ system }) => {
    const schedules = await system.race(deposit);
    expect(schedules).toContain('deposit: race ann after api>db SELECT accounts');
    expect(schedules).toContainEqual(expect.stringMatching(/^deposit: race bob after /));
    expect(await system.race(deposit, { only: schedules[0] as string })).toEqual([schedules[0]]);
  });

  test('leaves the system to an ordinary test, without what its actors have written', async ({ system }) => {
    await system.perform(deposit);
    expect(await system.sql('db', 'select amount from entries order by 1')).toEqual([{ amount: 10 }, { amount: 20 }]);
    expect(await system.sql('db', 'select from bookings')).toEqual([]);
  });
});

test.runIf(canRun)('a test under load just starts both actors', async () => {
  const { runDirectory, summary } = await run({ target, runsDirectory, targetOption, time: 3, rate: 5 });
  const answered = readHistoryOf(runDirectory).filter(({ type }) => type === 'ok' || type === 'fail');
  const count = (step: string): number => answered.filter(({ f }) => f === step).length;
  expect(count('POST /setup'), summary).toBeGreaterThan(0);
  expect(count('POST /book')).toBe(2 * count('POST /setup'));
});
