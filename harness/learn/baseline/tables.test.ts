import { expect, it } from 'vitest';
import { parseLine } from '../../../checkers/effects/model/lines.ts';
import { aboutTables } from './index.ts';

const change = (key: string, line: string) => ({ ...parseLine(line), kind: 'rows', key: `["${key}"]` }) as const;
const order = change('17', 'db/orders state=new');
const about = (...more: ReturnType<typeof change>[]) =>
  aboutTables([order, ...more], { states: [[order]], path: [] }, ['UPDATE jobs', 'SELECT claim_mails']);

it('a table is tied to the customer by an id, or by a chain of foreign keys', () => {
  const tied = [
    change('1', 'failed_jobs payload=$order'),
    change('3', 'refund_lines refundId=2'),
    change('2', 'refunds order_id=17'),
    change('4', 'credits payment_id=*'),
  ];
  const others = [change('5', 'workers id=* load=17'), change('6', 'notes order_id=16')];
  expect(about(...tied, ...others).untied).toEqual(['workers', 'notes']);
});

it('a table is polled if an idle request names it', () =>
  expect(about(change('1', 'db/jobs'), change('2', 'queue.mails')).polled).toEqual(['db/jobs', 'queue.mails']));

it('and not if a longer name begins or ends with it', () =>
  expect(aboutTables([order], { states: [], path: [] }, ['UPDATE orders_outbox', 'DELETE old_orders']).polled).toBe(
    undefined,
  ));

it('a row to which the order refers is tied too', () => {
  const changes = [
    change('17', 'db/orders user_id=3'),
    change('3', 'wallets changed cents=+5'),
    change('4', 'workers changed load=+1'),
  ];
  expect(aboutTables(changes, { states: [[order]], path: [] }, []).untied).toEqual(['workers']);
});
