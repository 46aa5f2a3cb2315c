import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import type { Row, Snapshot, Table } from '../../system/index.ts';
import { Invariants, readInvariants } from './index.ts';

function queriesIn(text: string | Buffer) {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  writeFileSync(path.join(directory.path, 'i.sql'), text);
  return readInvariants(path.join(directory.path, 'i.sql'));
}

function invariantsOf(text: string, queryMs?: number) {
  const invariants = new Invariants(
    queriesIn(text),
    new Map([['pay.example', ['POST /charges', 'POST /refunds']]]),
    queryMs,
  );
  onTestFinished(() => invariants.close());
  return invariants;
}

const table = (name: string, columns: string | undefined, ...rows: Row[]): Table => ({
  name,
  kind: name.includes('.example/') ? 'call' : 'rows',
  ...(columns && { columns: columns.split(' ') }),
  rows: new Map(rows.map((row, at) => [String(at), row])),
});
const snapshot = (...tables: Table[]): Snapshot => ({ tables, unread: [] });
const nothing = snapshot();
const shop = snapshot(
  table('orders', 'id cents paid at password', {
    id: 7,
    cents: 500,
    paid: true,
    at: '@2031-05-01 12:00:00+00',
    password: 'x',
  }),
  table('billing.orders', 'id', { id: 8 }),
  table('billing.invoices', 'order_id note', { order_id: '7', note: 'a b' }),
  table('db2/audit.entries', 'id'),
  table('shop.carts', undefined, { _id: 'c', owner: { name: 'ann' } }),
  table('pay.example/v1/payouts', undefined, { amount: '3' }),
  table('pay.example/charges', undefined, { amount: '500', metadata: { order: '7' } }),
);
const rowsOf = async (sql: string) => (await invariantsOf(sql).brokenBetween(nothing, shop))[0]?.brokenRows;

describe('the file', () => {
  const text = "-- Shop\n\n-- Paid\n-- once.\nselect ';--' -- a note\n; -- behind\n/* Billed */ select 2;\n\nselect 3";

  it.each([
    ['as it is', text],
    ['as Windows saves it', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ])('names each query by the comment above it, %s', (_, saved) =>
    expect(queriesIn(saved).map(({ name, place }) => [name.replace(/\S*i.sql/, ''), place.split(':').at(-1)])).toEqual([
      ['Paid once', '5'],
      ['Billed', '7'],
      ['the query at :9', '9'],
    ]),
  );

  it.each([
    ['-- only a comment', /has no query/],
    ['select 1;\ndelete from orders', /:2: an invariant only reads/],
    ["attach 'x.db' as x", /only reads/],
    ['select 1\nselect 2 from', /:1: .*syntax error/],
  ])('is refused if it is %j', (bad, why) => expect(() => queriesIn(bad)).toThrow(why));
});

describe('a query', () => {
  it.each([
    ['select o.id, note from orders o join billing.invoices i on i.order_id = o.id', 'id=7 note=a_b'],
    ['select b.id as b, o.id as o from billing.orders b, orders o', 'b=8 o=7'],
    ['select count(*) as n from invoices', 'n=1'],
    ['select o.id, e.id as e from orders o left join "db2/audit.entries" e', 'id=7 e=null'],
    ['select cents / 7 as whole, paid, date(substr(at, 1, 19)) as day from orders', 'whole=71 paid=1 day=2031-05-01'],
    [`select "owner.name" as name, document ->> 'reason' as reason from shop.carts`, 'name=ann reason=null'],
    ['select id from orders join "pay.example/charges" on amount = cents and "metadata.order" = id', 'id=7'],
    [
      'select id, r.amount from orders left join "pay.example/refunds" r on r."metadata.order" = id',
      'id=7 amount=null',
    ],
    ['select amount from "pay.example/payouts"', 'amount=3'],
    ['select password from orders', 'password=***'],
  ])('can be %s', async (sql, row) => expect(await rowsOf(sql)).toEqual([row]));

  it.each([
    ['select * from order_lines', /:1: no such table: order_lines.*billing\.invoices.*"pay\.example\/charges"/],
    ['select * from "pay.example/refnds"', /no such table/],
    ['select state from orders', /no such column: state; orders has id, cents/],
    ['select o.state from orders o, "pay.example/refunds"', /no such column: o\.state/],
    ['select id from orders where cents = :cents', /has a parameter/],
    ['select "state" from orders', /no such column/],
    ['with one as (select 1) delete from orders', /only reads/],
    ["select load_extension('x')", /only reads|not authorized/],
    ['with recursive n(i) as (select 1 union all select i + 1 from n) select i from n', /more than 10000 rows/],
    [
      'with recursive n(i) as (select 1 union all select i + 1 from n) select zeroblob(9000000) || i from n order by 1',
      /1 GiB/,
    ],
  ])('is refused if it is %s', (sql, why) => expect(rowsOf(sql)).rejects.toThrow(why));

  it('reaches no file', async () => {
    const file = path.join(temporaryDirectory().path, 'out');
    await expect(rowsOf(`select writefile('${file}', 'x')`)).rejects.toThrow(/no such function/);
    expect(existsSync(file)).toBe(false);
  });

  it('is ended if it runs for ever', async () => {
    const endless = invariantsOf(
      'with recursive n(i) as (select 1 union all select i + 1 from n) select max(i) from n',
      500,
    );
    await expect(endless.brokenBetween(nothing, shop)).rejects.toThrow(/has not ended after 0.5 s/);
  });

  it('is refused on a table beyond the limit', async () => {
    const large = snapshot(table('orders', 'id', ...Array.from({ length: 50_001 }, (_, id) => ({ id }))));
    await expect(invariantsOf('select * from orders').brokenBetween(nothing, large)).rejects.toThrow(/at most 50000/);
  });
});

describe('a broken invariant', () => {
  const unpaid = (...ids: string[]) => snapshot(table('orders', 'id', ...ids.map((id) => ({ id }))));
  const text = '\n-- No order is left\nselect id from orders';

  it('counts only the rows that are new, and not those of other customers', async () => {
    const invariants = invariantsOf(text);
    const scope = { isOfOther: (row: string) => row.includes('other'), ids: new Map([['id', 'ann']]) };
    expect(await invariants.brokenBetween(unpaid('old'), unpaid('old', 'other'), scope)).toEqual([]);
    expect(await invariants.brokenBetween(unpaid('old'), unpaid('old', 'old', 'ann'), scope)).toEqual([
      { failedCheck: 'the invariant "No order is left" is broken', brokenRows: ['id=old', 'id=$id'] },
    ]);
  });

  it('stops a run if customers without faults break it', async () => {
    await invariantsOf(text).requireKept(unpaid('old'), unpaid('old'));
    await expect(invariantsOf(text).requireKept(unpaid(), unpaid('ann'))).rejects.toThrow(
      /:3: .*even without faults, by id=ann/,
    );
  });
});
