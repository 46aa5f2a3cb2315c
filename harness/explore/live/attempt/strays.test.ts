import { expect, it } from 'vitest';
import { parseLine } from '../../logic/model/lines.ts';
import { Oracle } from '../../logic/oracle/assess.ts';
import { readRulings } from '../../logic/oracle/judge.ts';
import type { Learned } from '../learn/learn.ts';
import { straysIn } from './strays.ts';

const effectsOf = (state: Record<string, string | undefined>) =>
  Object.values(state).flatMap((line) =>
    line === undefined ? [] : ({ ...parseLine(line), kind: line.includes('.example') ? 'call' : 'rows' } as const),
  );
const done = {
  order: 'orders state=paid',
  mail: 'mail.example/send to=$customer',
  stock: 'stock changed left=-1',
  newest: 'shelves changed last=$order',
  line: 'lines sku=a',
};
const steps = [{ name: 'POST /orders', outcome: 'ok', status: 201, attempts: 1 }] as const;
const learned = { steps, states: [[], effectsOf(done)], path: [] } as unknown as Learned;
const oracle = new Oracle(new Map([['order', learned]]), readRulings(''));

it.each([
  ['lacks a mail with its id', { mail: undefined }, true, false],
  ['has its row in another state', { order: 'orders state=new' }, true, false],
  ['lacks a step of a shared counter', { stock: undefined }, false, false],
  ['lacks its id in a shared row', { newest: undefined }, false, false],
  ['lacks a row without an id', { line: undefined }, false, false],
  ['has moved a shared counter twice', { stock: 'stock changed left=-2' }, false, true],
  ['has a row too many, without an id', { more: 'coupons cents=5' }, true, true],
])('an attempt that %s', (_, state, mayPark, mayHaveOthers) => {
  const { finding } = oracle.assess({ journey: 'order', steps, effects: effectsOf({ ...done, ...state }) });
  expect(straysIn(oracle, learned, finding)).toEqual({ mayPark, mayHaveOthers });
});
