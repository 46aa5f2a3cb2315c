/** Journeys for the service in `planted/`, whose README.md describes each race. */
import { defineJourney, type Journey } from 'seamproof';

type Step = readonly [path: string, fields?: (id: string) => object];

/** One step is left to the double click. Two are those of ann and bob. */
const afterSetUp = (name: string, first: Step, second?: Step): Journey =>
  defineJourney({
    name,
    async run(t) {
      const id = t.id('thing');
      const post =
        ([path, fields]: Step) =>
        () =>
          t.fetch(path, { method: 'POST', json: { id, ...fields?.(id) } });
      await t.withoutFaults(post(['/setup']));
      await (second === undefined ? post(first)() : t.race({ ann: post(first), bob: post(second) }));
    },
  });

export const signup = afterSetUp('signup', ['/signup']);
export const seat = afterSetUp('seat', ['/book', () => ({ customer: 'ann' })], ['/book', () => ({ customer: 'bob' })]);
export const deposit = afterSetUp(
  'deposit',
  ['/deposit', () => ({ amount: 10 })],
  ['/deposit', () => ({ amount: 20 })],
);
export const cancel = afterSetUp('cancel', ['/cancel'], ['/webhooks/paid']);
export const oncall = afterSetUp('oncall', ['/leave', () => ({ name: 'ann' })], ['/leave', () => ({ name: 'bob' })]);
export const coupon = afterSetUp('coupon', ['/redeem']);
export const pay = afterSetUp('pay', ['/pay']);
export const job = afterSetUp('job', ['/jobs']);

// A built-in workload has the name `counter`.
export const counter = afterSetUp('count', ['/count']);
export const cache = afterSetUp('cache', ['/price'], ['/reprice']);
export const claim = afterSetUp('claim', ['/claim']);
export const deadlock = afterSetUp(
  'deadlock',
  ['/transfer', (id) => ({ from: id, to: `${id}-2` })],
  ['/transfer', (id) => ({ from: `${id}-2`, to: id })],
);
