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

it('dates a recovery by the first customers after it, and not by the time in which none came', async () => {
  const arrived = phases(4, 4, 4).map((count, second) => (second >= 18 && second < 30 ? 0 : count));
  const { summary } = await check([linkOf('api', 'rates', 1)], { arrived, served: arrived });
  expect(summary).toContain('served again within 11 s');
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
  const strict = { oneLayerMax: 5 };
  const results = [await check([link], { ...strict, loops }), await check([link], strict)];
  expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'invalid']);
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

it('sees no outage in the backlog of a storm with more customers, as long as that drains', async () => {
  const down = { served: phases(4, 0, 0), hasRecovered: false };
  const surge = { ...down, arrived: phases(4, 12, 4) };
  const draining = [{ ...linkOf('api', 'rates', 1), requests: phases(4, 4, 8) }];
  const results = [
    await check(draining, down),
    await check(draining, surge),
    await check([linkOf('api', 'rates', 1, 1)], surge),
  ];
  expect(results.map(({ verdict }) => verdict)).toEqual(['invalid', 'unknown', 'invalid']);
});

const plain = { cutConnections: 0, cutReads: 0, headOfLine: [] };

it.each([
  ['one layer with a back-off', 10, { tries: 10, isNested: false, hasSlowedDown: false }, 'valid'],
  [
    'tries without any pause',
    9,
    { tries: 9, isNested: false, hasSlowedDown: false, neverPauses: true as const },
    'unknown',
  ],
  ['a back-off that starts over', 9, { tries: 9, isNested: true, hasSlowedDown: false }, 'invalid'],
  ['short pauses without an end', 16, { tries: 16, isNested: false, hasSlowedDown: false }, 'invalid'],
  ['a loop that the machine slows down', 9, { tries: 28, isNested: false, hasSlowedDown: false }, 'invalid'],
  ['a back-off without an end', 16, { tries: 16, isNested: false, hasSlowedDown: true }, 'valid'],
  ['tries that no request explains', 11, { tries: 6, isNested: false, hasSlowedDown: false }, 'unknown'],
  ['requests that are all alike', 9, undefined, 'unknown'],
])('judges %s in one service', async (_, tries, backOff, expected) => {
  const loops = { 'api->rates': { ...plain, ...(backOff && { backOff }) } };
  expect((await check([linkOf('api', 'rates', tries)], { loops })).verdict).toBe(expected);
});

const connecting = (from: string, ...counts: number[]) => ({ ...failing(), from, failedConnects: during(...counts) });
const driver = connecting('api', ...Array(8).fill(44));

it('passes a driver that connects eleven times, shows that, and still heeds a limit that the user has set', async () => {
  expect(await check([driver])).toMatchObject({
    verdict: 'valid',
    summary: expect.stringMatching(/for 32 customers .* 11 times .* from one layer/),
  });
  expect((await check([driver], { max: 8, oneLayerMax: 8 })).verdict).toBe('invalid');
});

it('does not take a loop on a starved machine for that driver', async () => {
  const cpu = [{ from: 0, to: 60e9, others: 0.9, steal: 0, waited: 0.9, stalled: 0 }];
  const result = await storms.check({ ...stormOver([driver]), cpu }, { timeMs: Infinity, memoryBytes: Infinity });
  expect(result.verdict).toBe('unknown');
});

it('lets no busier link hide two layers of three tries', async () => {
  const links = [{ ...driver, from: 'shop' }, linkOf('shop', 'pricing', 3), linkOf('pricing', 'rates', 9)];
  expect((await check(links)).summary).toContain('shop tries 3 times, and pricing 3 times for each');
});

it.each([
  ['a loop that begins late', [0, 0, 0, 0, 0, 50, 50, 50], 'invalid'],
  ['a back-off that begins quickly', [60, 30, 10, 6, 3, 3, 3, 3], 'valid'],
])('judges %s in a busy worker that no work reaches', async (_, counts, expected) => {
  const worker = {
    ...connecting('worker', ...counts),
    requests: phases(12, 0, 12),
    perCustomer: 3,
    bringsWork: true as const,
  };
  expect((await check([worker], { loops: { 'worker->rates': { ...plain, cutConnections: 3 } } })).verdict).toBe(
    expected,
  );
});
