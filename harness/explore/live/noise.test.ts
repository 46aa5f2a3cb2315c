/** What moves without harm is told from harm by evidence. */
import { describe, expect, it, vi } from 'vitest';
import { questionsOf } from '../../../core/evidence/exploration.ts';
import { readRulings } from '../logic/oracle/judge.ts';
import type { Rulings } from '../logic/policy/accept-file.ts';
import type { LessonStore } from './record/lessons.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated } from './test-support/index.ts';

const rulings = readRulings('');
const explore = (shop: Partial<Blueprint>, only: string[] = []): Promise<Explored> =>
  exploreSimulated({ ...plainShop, ...shop }, { rulings, only });
const harmsIn = ({ endings }: Explored): readonly string[] =>
  [...new Set(endings.map(({ kind, summary }) => `${kind}: ${summary}`))].sort();

describe('a number that equals that of the newest order', () => {
  it('is a reference, whatever gaps the sequence has', async () => {
    const found = await explore({ noise: ['cursor'], hasRetry: true });
    expect([found.verdict, harmsIn(found)]).toEqual(['valid', []]);
  });

  it('is a total once it has fallen behind, although a second step makes it equal again', async () => {
    const shop = { handOver: 'outbox', noise: ['crash'], hasRetry: true, mistake: 'blind retry of a total' } as const;
    const { verdict, summary } = await exploreSimulated({ ...plainShop, ...shop }, { failFast: true });
    expect(verdict, summary).toBe('invalid');
  });

  it.each([
    ['blind retry of a total', 'lost-response api>db UPDATE sales', 'sales.total'],
    ['seat taken for each try', 'lost-response api>db UPDATE seats', 'seats.sold'],
  ] as const)('is doubled by a %s', async (mistake, trial, name) => {
    expect(harmsIn(await explore({ mistake }, [trial]))).toEqual([
      expect.stringContaining(`doubled: ${name} has moved by +2 instead of +1`),
    ]);
  });
});

it('finds a second debit of credits whose number looks like a time', async () => {
  expect(
    harmsIn(await explore({ mistake: 'blind retry of credits' }, ['lost-response api>db UPDATE accounts'])),
  ).toEqual([expect.stringContaining('doubled: accounts.credits has moved by -20 instead of -10')]);
});

describe('a count that is flushed from memory', () => {
  const noise = ['flushed count'] as const;
  const named = { ...rulings, isNamed: (name: string) => name === 'usage.calls' };

  it.each([700, 2300, 3100])('every %i ms is a question, and neither doubled nor lost', async (flushMs) => {
    const found = await explore({ noise, flushMs, hasRetry: true });
    expect([found.verdict, harmsIn(found)]).toEqual(['unknown', []]);
    expect(questionsOf(found)).toContainEqual(expect.objectContaining({ name: 'usage.calls' }));
  });

  it('hides no loss', async () => {
    const shop = { mistake: 'swallowed error', hasRetry: true } as const;
    expect(harmsIn(await explore({ ...shop, noise }))).toEqual(harmsIn(await explore(shop)));
  });

  it('is not waited for, unless the accept file speaks of it', async () => {
    const flushMs = 3100;
    const waitingWith = async (given: Rulings): Promise<object> => {
      const keep = vi.fn<LessonStore['keep']>();
      // Only after a customer who was not told of success does an attempt wait for the pause that was learned.
      const { trials } = await exploreSimulated(
        { ...plainShop, noise, flushMs },
        { rulings: given, only: ['lost-response client>api'], lessons: { find: async () => undefined, keep } },
      );
      return {
        hasLearnedPause: keep.mock.lastCall?.[0].journeys.some(({ learned }) => learned.pauseMs > 0),
        outlastsPeriod: trials.some(({ ms = 0 }) => ms > flushMs),
      };
    };
    expect(await waitingWith(rulings)).toEqual({ hasLearnedPause: false, outlastsPeriod: false });
    expect(await waitingWith(named)).toEqual({ hasLearnedPause: true, outlastsPeriod: true });
  });

  it('is compared if the accept file speaks of it', async () => {
    const found = await exploreSimulated({ ...plainShop, noise }, { rulings: named, only: ['kill-c'] });
    expect(harmsIn(found)).toContainEqual(expect.stringContaining('usage'));
  });
});

it('waits for late work when the customer stops early, so that the next trial does not get it', async () => {
  const found = await explore({ noise: ['cart'], suggestsAfterMs: 2000 }, ['lost-response client>api']);
  expect(found.endings).toMatchObject([
    { trial: 'order: lost-response client>api POST /carts', with: ['suggestions item=socks'] },
  ]);
  expect(questionsOf(found)).toEqual([]);
});
