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
