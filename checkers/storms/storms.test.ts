import { expect, it } from 'vitest';
import { linkOf, phases, stormOver } from '../test-support/link-storm.ts';
import { storms } from './index.ts';

const check = async (...given: Parameters<typeof stormOver>) =>
  storms.check(stormOver(...given), { timeMs: Infinity, memoryBytes: Infinity });

it('names the link, the factor, the layers and the load', async () => {
  const { summary } = await check([linkOf('api', 'pricing', 4), linkOf('pricing', 'rates', 16)]);
  expect(summary).toMatch(/^rates got 16 times its usual requests: api tries 4 times, and pricing 4 times for each\./);
  expect(summary).toContain('4 customers a second');
});

it('counts attempts to connect where no request gets through', async () => {
  const link = { ...linkOf('api', 'rates', 0), broken: phases(0, 0, 0).with(10, 2), failedConnects: phases(0, 400, 0) };
  expect(await check([link])).toMatchObject({ verdict: 'invalid', summary: expect.stringContaining('100 times') });
});

it('takes no late work for retries, although the load had none before the storm', async () => {
  const link = { ...linkOf('worker', 'rates', 3), requests: phases(0, 12, 4), perCustomer: 1 };
  expect((await check([link])).verdict).toBe('valid');
});

it('names the storms that the time left out', async () => {
  const { summary } = await check([linkOf('api', 'rates', 1)], { planned: ['errors of rates', 'a stall of db'] });
  expect(summary).toContain('left out a stall of db.');
});

it('sees no recovery while one of two callers stays silent', async () => {
  const worker = { ...linkOf('worker', 'rates', 1), requests: phases(4, 4, 0) };
  expect((await check([linkOf('api', 'rates', 1), worker])).verdict).toBe('unknown');
});

it('does not blame a service with three calls in a step for the retries of the command', async () => {
  const fanOut = { ...linkOf('api', 'rates', 36), requests: phases(12, 144, 12) };
  expect((await check([linkOf('client', 'api', 4), fanOut])).summary).toContain('no link got more than 3 times');
});

it('sees no recovery in customers who were served only after the fault had given up', async () => {
  expect((await check([linkOf('api', 'rates', 1)], { hasRecovered: false })).verdict).toBe('unknown');
});

it('doubts a recovery that did not last', async () => {
  const served = phases(4, 0, 4).slice(0, 30);
  const { verdict, summary } = await check([linkOf('api', 'rates', 1)], { served, watchedUntil: 21 });
  expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('but no longer')]);
});

/** The failures in each second of the outage. */
const during = (...counts: number[]) => phases(0, 0, 0).toSpliced(10, counts.length, ...counts);
const failing = (...counts: number[]) => ({
  ...linkOf('api', 'rates', 1),
  requests: phases(4, 0, 4).toSpliced(10, counts.length, ...counts),
  failed: during(...counts),
});

it('does not average a burst away, except in a run from before that rule', async () => {
  const links = [failing(4, 4, 60, 60, 4, 4, 4, 4)];
  expect(await check(links)).toMatchObject({ verdict: 'invalid', summary: expect.stringContaining('for 2 s') });
  expect((await check(links, { revision: 2 })).verdict).toBe('valid');
});

it('takes no batch of work that was put off for a burst', async () => {
  expect((await check([failing(0, 0, 0, 0, 0, 0, 84, 12)])).verdict).toBe('valid');
});

it.each([
  [
    'a pool whose idle connections were cut',
    { ...failing(), failedConnects: during(120, 60, 40, 40, 20, 20, 20, 20) },
    { cutConnections: 20 },
  ],
  ['consumers that repeat their blocking reads', linkOf('api', 'rates', 8), { cutReads: 32 }],
  [
    'a sweeper beside four tries',
    linkOf('api', 'rates', 6),
    { headOfLine: Array.from({ length: 64 }, (_, at) => 10 + (at % 8)) },
  ],
])('passes %s, but not the same load without that reason', async (_, link, reason) => {
  const loops = { 'api->rates': { cutConnections: 0, cutReads: 0, headOfLine: [], ...reason } };
  expect([(await check([link], { loops })).verdict, (await check([link])).verdict]).toEqual(['valid', 'invalid']);
});

it.each([
  ['five tries at once, which a layer above repeats', { inRow: 5, tries: 15 }, 'invalid'],
  ['five tries at once, and no more', { inRow: 5, tries: 5 }, 'valid'],
  ['many tries with a back-off', { inRow: 2, tries: 15 }, 'valid'],
])('judges %s, although the link had few requests', async (_, counts, expected) => {
  const withoutPause = { request: 'POST /rates', ...counts };
  const loops = { 'api->rates': { cutConnections: 0, cutReads: 0, headOfLine: [], withoutPause } };
  expect((await check([linkOf('api', 'rates', 2)], { loops })).verdict).toBe(expected);
});

it('sees no outage in the backlog of a storm with many more customers', async () => {
  const down = { served: phases(4, 0, 0), hasRecovered: false };
  const links = [linkOf('api', 'rates', 1)];
  const verdicts = [await check(links, down), await check(links, { ...down, arrived: phases(4, 12, 4) })];
  expect(verdicts.map(({ verdict }) => verdict)).toEqual(['invalid', 'unknown']);
});
