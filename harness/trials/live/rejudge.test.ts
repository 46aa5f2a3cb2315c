import { expect, it } from 'vitest';
import { rulingsOf } from '../../../checkers/effects/oracle/test-support/order.ts';
import { rejudge } from '../verdict/index.ts';
import { heldIn } from '../verdict/resume.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploredIn, exploreSimulated } from './test-support/index.ts';

it('obeys a new `reject` for a trial that only its second try has put right', async () => {
  const shop = { ...plainShop, mistake: 'no recovery' } as const;
  const only = ['order: lost-request api>db SELECT prices'];
  const { verdict, log } = await exploreSimulated({ ...shop, lookups: ['prices'] }, { only, rulings: rulingsOf('{}') });
  expect([verdict, heldIn(log).length]).toEqual(['valid', 1]);

  const rulings = rulingsOf(`reject:
  - journey: order
    told: no answer
    with: [orders state=pending]
    without: [orders state=done, pay.example/charges]
    because: an order must not stay pending`);
  const judged = rejudge(log, rulings, 'accepted.yaml');
  expect(await exploredIn(judged)).toMatchObject({ verdict: 'unknown', endings: [{ ruling: { is: 'rejected' } }] });
  expect(heldIn(judged)).toEqual([]);
});
