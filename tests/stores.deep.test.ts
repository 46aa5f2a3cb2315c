/** What checks and explorations read of real stores. MySQL is read in the tests of `examples/checkout`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { explore, start } from 'seamproof';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { buy } from './stores/target.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const target = new URL('stores/target.ts', import.meta.url);
const { path: runsDirectory, remove } = temporaryDirectory();
afterAll(remove);

describe.runIf(hasOwnNetworksAnd('psql', 'redis-server', 'mongod'))('PostgreSQL, Redis and MongoDB', () => {
  it('are read by a check', async () => {
    const system = await start(target, { runsDirectory });
    onTestFinished(system.stop);
    await system.perform(buy);
    await system.perform({
      ...buy,
      async check(t) {
        const customer = t.id('customer');
        expect(await t.sql('db', 'select current_user as name')).toEqual([{ name: 'shop' }]);
        expect(
          await t.sql('postgres://shop@db/billing', 'select from invoices where customer = $1', [customer]),
        ).toHaveLength(1);
        expect(await t.redis('cache', 'GET', `seen:${customer}`)).toBe('yes');
        const [order] = await t.mongo('documents', 'shop.orders', { customer });
        expect(await t.mongo('documents', 'shop.orders', { _id: order?.['_id'] })).toMatchObject([{ customer }]);
        expect(t.messages()).toEqual([{ from: 'api', to: 'cache', topic: 'orders' }]);
      },
    });
  });

  it('show what is doubled, except for keys that expire', async () => {
    const { runDirectory, summary } = await explore({ target, runsDirectory, only: 'lost-response api>' });
    const { endings, doubts } = JSON.parse(readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8'));
    expect({ endings, doubts }, summary).toMatchObject({
      doubts: [],
      endings: [
        { kind: 'doubled', with: ['db/billing.invoices customer=$customer'], isConfirmed: true },
        { kind: 'doubled', with: ['documents/shop.orders customer=$customer'], isConfirmed: true },
        { kind: 'doubled', with: ['cache/voucher:* customer=$customer'], isConfirmed: true },
        { kind: 'review', with: ['cache/session:* value=$customer'] },
      ],
    });
  });
});
