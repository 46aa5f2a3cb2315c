/**
 * Eight planted races on PostgreSQL and Redis, their repairs, and traps for the scheduler and its judge. With
 * RACE_REPEATS=4, the two explorations of all eight are each made four more times.
 */
import type { ExploreOptions } from 'seamproof';
import { afterAll, describe, expect, it } from 'vitest';
import { verdictOfEnding } from '../core/evidence/exploration.ts';
import { plantedRaces, plantedTarget } from './races/planted.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(directory.remove);

const races = (journeys: readonly string[], options: Omit<ExploreOptions, 'target'>) =>
  explored({ target: plantedTarget(directory.path, journeys), only: 'race', ...options });

const canRun = hasOwnNetworksAnd('psql', 'redis-server');

describe.runIf(canRun)(
  'the eight races',
  { repeats: Number(process.env['RACE_REPEATS'] ?? 0), timeout: 900_000 },
  () => {
    it('each have a confirmed broken ending when they are planted', async () => {
      const { verdict, summary, endings } = await races(plantedRaces, { targetOption: 'RACE=all' });
      const broken = new Set(
        endings.flatMap((ending) => (verdictOfEnding(ending) === 'invalid' ? ending.journey : [])),
      );
      expect([verdict, broken], summary).toEqual(['invalid', new Set(plantedRaces)]);
    });

    it('are valid when they are repaired, and each was tried', async () => {
      const { verdict, summary, trials } = await races(plantedRaces, { targetOption: 'RACE=none' });
      const tried = new Set(trials.flatMap(({ status, journey }) => (status === 'made' ? journey : [])));
      expect([verdict, tried], summary).toEqual(['valid', new Set(plantedRaces)]);
    });
  },
);

describe.runIf(canRun)('the traps', () => {
  it.each([
    ['counter', 'invalid', ['lost update']],
    ['cache', 'invalid', ['stale']],
    ['deadlock', 'valid', []],
    ['signup:500', 'valid', []],
    // These two are correct, but end as no serial order does.
    ['cancel:logs', 'unknown', ['review']],
    ['pay:refunds', 'unknown', ['review']],
  ])('%s is %s', async (race, expected, kinds) => {
    const { verdict, summary, endings } = await races([race.replace(/:.*/, '')], { targetOption: `RACE=${race}` });
    expect([verdict, new Set(endings.map(({ kind }) => kind))], summary).toEqual([expected, new Set(kinds)]);
  });

  it('a claim that needs two preemptions is found with a budget', async () => {
    const { verdict, summary } = await races(['claim'], { targetOption: 'RACE=claim', budget: '3m', failFast: true });
    expect(verdict, summary).toBe('invalid');
  });

  it('a pool of one connection is unknown, since the actors never overlapped', async () => {
    const { verdict, summary, trials } = await races(['seat'], { targetOption: ['RACE=seat', 'POOL=1'] });
    const whys = new Set(trials.flatMap(({ isRequired, why }) => (isRequired ? [why] : [])));
    expect([verdict, [...whys]], summary).toEqual(['unknown', [expect.stringContaining('never overlapped')]]);
  });
});
