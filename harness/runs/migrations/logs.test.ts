import { describe, expect, it } from 'vitest';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { readRulings } from '../../rulings/index.ts';
import { plainShop } from '../../trials/live/test-support/blueprints.ts';
import { exploreSimulated } from '../../trials/live/test-support/index.ts';
import { explorationOf } from '../../trials/verdict/exploration.ts';
import type { Entry, Log } from '../../trials/verdict/log.ts';
import { migratedExploration } from './explorations.ts';
import { logIn } from './index.ts';
import { migratedLog } from './logs.ts';

const logOf = (found: Exploration): Log => migratedLog([], () => found) as Log;

/** As the first release of `explore` has stored a shard. */
const stored = (...whys: (string | undefined)[]): Exploration => ({
  ...{
    horizonMs: 0,
    trialsMs: 0,
    acceptFile: '',
    failures: [],
    journeys: [],
    endings: [],
    masks: [],
    doubts: [],
    notices: [],
  },
  trials: whys.map((why, at) => ({
    ...{ name: `trial ${at}`, journey: 'order', failures: [], endings: [], tries: 0, reached: 0 },
    ...(why === undefined ? { status: 'made', isRequired: true } : { status: 'skipped', isRequired: false, why }),
  })),
});
const other = 'it belongs to another shard';

it('tells why the trials of an earlier exploration were left out', () => {
  const { trials } = migratedExploration(stored('left out by --skip', other, 'only with --budget', undefined));
  expect(trials.map(({ leftOutBy }) => leftOutBy)).toEqual(['flag', 'shard', undefined, undefined]);
});

it('still demands a trial that none of the earlier shards has made', () => {
  const shards = [migratedExploration(stored(other, other)), migratedExploration(stored(undefined, other))] as const;
  const joined: Entry = { is: 'joined', atMs: 0, choice: { only: [], skip: [] }, gaps: [] };
  expect(explorationOf([...shards.flatMap((shard) => logOf(shard)), joined]).trials).toMatchObject([
    { status: 'made' },
    { status: 'skipped', isRequired: true },
  ]);
});

it.each([false, true])(
  'makes of a stored exploration a log that has found the same (fail-fast: %s)',
  async (failFast) => {
    const shop = { ...plainShop, handOver: 'saga', mistake: 'fresh key', noise: ['crash', 'pooled column'] } as const;
    const found = explorationOf((await exploreSimulated(shop, { failFast, rulings: readRulings('') })).log);
    expect(found.endings).not.toEqual([]);
    expect(explorationOf(logOf(found))).toEqual(found);
  },
);

describe('a log in which times stand for attempts', () => {
  const of = (trial: string, beganMs: number) => ({ trial, retries: false, beganMs });
  const observed = (trial: string, beganMs: number, id?: string) => ({
    is: 'observed',
    ...of(trial, beganMs),
    atMs: beganMs + 5,
    suspects: [],
    ...(id && { ending: { id, kind: 'lost', trial }, parkedAtMs: beganMs + 5 }),
  });
  const began = { is: 'began', atMs: 0, settings: { horizonMs: 10, acceptFile: '' }, held: [] };
  const endingsOf = (lines: readonly object[]) =>
    explorationOf(logIn<Entry>('', [{}, ...lines])).endings.map(({ id, isConfirmed }) => [id, isConfirmed]);

  it('keeps its confirmations and withdrawals', () => {
    const lines = [
      began,
      observed('a', 10.5, 'confirmed'),
      observed('a', 20.5, 'confirmed'),
      { is: 'checked', atMs: 29, check: { is: 'confirmation', of: of('a', 10.5) }, again: 20.5 },
      observed('b', 30, 'withdrawn'),
      observed('c', 40, 'open'),
      { is: 'withdrawn', atMs: 50, attempts: [30] },
    ];
    expect(endingsOf(lines)).toEqual([
      ['confirmed', true],
      ['open', undefined],
    ]);
  });

  it('loses the parked attempts that were sent back, but only in their own lane', () => {
    const lines = [
      began,
      observed('a', 10, 'lasting'),
      observed('b', 20, 'sent back'),
      { is: 'late', atMs: 30, owner: of('b', 20) },
      { is: 'sent back', atMs: 40, fromMs: 20, trials: ['b'] },
      observed('b', 50),
      began,
      observed('c', 20, 'of another lane'),
    ];
    expect(endingsOf(lines).map(([id]) => id)).toEqual(['lasting', 'of another lane']);
    expect(logIn<Entry>('', [{}, ...lines]).map(({ is }) => is)).not.toContain('late');
  });
});
