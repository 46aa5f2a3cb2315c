/** Services that repeat an effect without any fault, and sound ones that look alike. */
import type { Clients } from './backends.ts';
import type { Racing } from './racing-service.ts';

type Entry = readonly [table: string, row?: Record<string, unknown>];

/** One transaction stores all that the customer with this number gets, from 1. */
const storing = (entriesOf: (number: number, isRepaired: boolean) => readonly Entry[]): Racing => ({
  async serve({ db, isRepaired }, id) {
    const number = 1 + (await db.select('orders', ({ size }) => size, id));
    await store(db, id, [['orders'], ...entriesOf(number, isRepaired)]);
    return 201;
  },
});

const store = (db: Clients, id: string, entries: readonly Entry[]): Promise<unknown> =>
  db.transaction(
    id,
    entries.map(([table, row], at) => [
      `INSERT ${table}`,
      (rows) => Boolean(rows.set(`${id} ${at}`, { order: id, ...row })),
    ]),
  );

const charge = (cents: number): Entry => ['charges', { cents }];
const refund = (cents: number): Entry => ['refunds', { cents }];
const twiceIf = (isTwice: boolean, entry: Entry): readonly Entry[] => (isTwice ? [entry, entry] : [entry]);

const refunding = (isTwice: (number: number) => boolean): Racing =>
  storing((number, isRepaired) => [charge(900), ...twiceIf(!isRepaired && isTwice(number), refund(900))]);

/** The first customer warms up, the next three make the plain runs, and two more the traced ones. */
export const repeating = {
  'always refunds twice': refunding(() => true),
  'often refunds twice': refunding((number) => number % 2 === 0),
  'at times refunds twice': refunding((number) => number % 7 === 2),
  'once refunds twice': refunding((number) => number === 2),
  'later refunds twice': refunding((number) => number > 6 && number % 3 === 1),
  'yet later refunds twice': refunding((number) => number > 6 && number % 3 === 2),
  'two payments, two refunds': storing(() => [charge(900), charge(900), refund(900), refund(900)]),
  'two partial refunds': storing(() => [charge(900), refund(450), refund(450)]),
  'two partial refunds beside a small payment': storing(() => [charge(900), charge(450), refund(450), refund(450)]),
  'a refund with two lines': storing(() => [charge(900), refund(900), ['refund_lines'], ['refund_lines']]),
  'at times pays out twice': storing((number) => twiceIf(number % 4 === 2, ['payouts', { cents: 900 }])),
  'at times sends two parcels': storing((number) => twiceIf(number % 3 === 2, ['parcels'])),
  'at times calls twice': {
    async serve({ db, fresh }, id) {
      const count = await db.select('orders', ({ size }) => size, id);
      await store(db, id, [['orders']]);
      for (let left = count % 3 === 1 ? 2 : 1; left > 0; left -= 1) await db.post(id, '/quotes', fresh());
      return 201;
    },
  },
} as const satisfies Record<string, Racing>;
