/** Explorations of a small service whose verdict comes from what PostgreSQL and Redis hold. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'vouchers/target.ts');
const order = 'orders customer=$customer sent=true';
const voucher = 'cache/voucher:* customer=$customer';

describe.runIf(hasOwnNetworksAnd('psql', 'redis-server'))('a service with PostgreSQL and Redis', () => {
  it('is invalid if each attempt has a new key, for what is doubled in either store', async () => {
    const { verdict, summary, endings } = await explored({
      target,
      targetOption: 'STABLE_KEYS=off',
      only: 'lost-response api>',
    });
    expect({ verdict, endings }, summary).toMatchObject({
      verdict: 'invalid',
      endings: [
        {
          kind: 'doubled',
          trial: 'buy: lost-response api>db INSERT orders',
          with: [voucher, order],
          isConfirmed: true,
        },
        { kind: 'doubled', trial: 'buy: lost-response api>cache HSET voucher:*', with: [voucher], isConfirmed: true },
      ],
    });
  });

  if (deep)
    it('is valid with stable keys, after failures at both stores', async () => {
      const { verdict, summary, doubts, trials } = await explored({ target });
      expect({ verdict, doubts }, summary).toEqual({ verdict: 'valid', doubts: [] });
      expect(trials.filter(({ status }) => status === 'made').map(({ name }) => name)).toEqual(
        expect.arrayContaining(
          ['lost-response', 'lost-request', 'closed', 'kill-caller'].flatMap((failure) => [
            `buy: ${failure} api>db INSERT orders`,
            `buy: ${failure} api>cache HSET voucher:*`,
          ]),
        ),
      );
    });
});
