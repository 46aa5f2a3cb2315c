/** Journeys with which the shop, or their own code, goes wrong. */
import assert from 'node:assert';
import { defineJourney } from 'seamproof';
import { checkout, checkoutWith } from './target.ts';

export const freshKey = checkoutWith('fresh-key');
export const anonymous = checkoutWith('anonymous');
export const misspelt = defineJourney({ name: 'misspelt', run: (t) => t.fetch('/chekout', { method: 'POST' }) });
export const wrongCheck = defineJourney({ ...checkout, name: 'wrong-check', check: () => assert.fail('never true') });
export const throwing = defineJourney({ ...checkout, name: 'throwing', check: (t) => t.effects('pay.exmple') });

const customers = new Set<string>();
let begun = 0;

export const careless = defineJourney({
  ...checkout,
  name: 'careless',
  timeout: '3s',
  async run(t) {
    begun += 1;
    if (begun === 3) throw new TypeError('a mistake of the journey');
    if (begun === 4) await new Promise(() => undefined);
    if (begun === 5) void Promise.reject(new Error('nobody awaits this'));
    customers.add(t.id('customer'));
    return checkout.run(t);
  },
  checkAll: (t) => assert.equal(t.effects('pay.example').length, customers.size),
});

export const blocking = defineJourney({
  ...careless,
  name: 'blocking',
  timeout: '30s',
  run(t) {
    customers.add(t.id('customer'));
    while (t.id('customer').endsWith('00003001'));
    return checkout.run(t);
  },
});
