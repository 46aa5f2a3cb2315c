import { describe, expect, it } from 'vitest';
import { readRulings } from '../../../harness/rulings/index.ts';
import { Oracle } from './assess.ts';
import { assess, baseline, done, effectsOf, placed, type State, silence, success } from './test-support/order.ts';

const mail = 'mail.example/send';
const bestEffort = `best-effort: { ${mail}: users can ask again }`;
const atLeastOnce = `at-least-once: { ${mail}: a copy does no harm }`;
const judged = (state: State, file: string) => assess(success, { ...done, ...state }, {}, file).finding;

describe('a policy', () => {
  it.each<[string, State, string]>([
    ['a lost effect', { mail: undefined }, bestEffort],
    ['a repeated effect', { again: mail }, atLeastOnce],
    ['a column that stays behind', { order: 'orders code=10 state=new' }, 'best-effort: { orders.state: a hint }'],
  ])('accepts %s', (_, state, file) => {
    expect(judged(state, '')?.ruling).toBeUndefined();
    expect(judged(state, file)?.ruling).toMatchObject({ is: 'accepted', isByPolicy: true });
  });

  it.each<[string, State, string, string]>([
    ['a repetition of what may be lost', { again: mail }, bestEffort, 'doubled'],
    ['a loss of what may be repeated', { mail: undefined }, atLeastOnce, 'lost'],
    ['a wrong value', { order: 'orders code=10 state=odd' }, 'best-effort: { orders: a hint }', 'review'],
    ['the loss of a row for one of its columns', { line: undefined }, 'best-effort: { lines.sku: a hint }', 'lost'],
  ])('does not accept %s', (_, state, file, kind) => {
    const finding = judged(state, file);
    expect([finding?.kind, finding?.ruling]).toEqual([kind, undefined]);
  });

  it('names an ending after what it does not cover', () => {
    const finding = judged({ mail: undefined, line: undefined }, bestEffort);
    expect(finding).toMatchObject({
      kind: 'lost',
      harmed: { table: 'lines' },
      without: [expect.stringMatching(/^lines/)],
    });
    expect(finding?.ruling).toBeUndefined();
  });

  it('does not accept a system that loses it for all later customers', () => {
    const rest = { laterCustomers: 'nothing was sent' };
    const { finding } = assess(success, { ...done, mail: undefined }, rest, bestEffort);
    expect([finding?.kind, finding?.ruling]).toEqual(['stuck', undefined]);
  });
});

it('takes for harmed the worst effect that is missing, and says what the failed step has left', () => {
  expect(assess(silence, placed).finding?.harmed).toMatchObject({
    table: 'pay.example/charges',
    is: 'missing',
    of: 'call',
  });
  expect(assess(silence, placed).finding?.harmed?.left).toBeOneOf(['orders', 'lines']);
});

it('takes nothing for harmed beside a failed check, whose own words say more', () => {
  const { finding } = assess(success, { ...done, line: undefined }, { failedCheck: 'the order is not listed' });
  expect([finding?.summary, finding?.harmed]).toEqual(['the order is not listed', undefined]);
});

describe('a further row for a further delivery of a webhook', () => {
  const judgedWith = (row: string, rows: number, webhooks = 1) => {
    const states = [[], effectsOf({ ...done, row })];
    const oracle = new Oracle(new Map([['order', { ...baseline, states }]]), readRulings(''));
    const effects = effectsOf({ ...done, ...Object.fromEntries(Array.from({ length: rows }, (_, at) => [at, row])) });
    const { finding, suspects } = oracle.assess({ journey: 'order', steps: success, effects, webhooks });
    return [finding?.kind, suspects];
  };

  it.each(['webhooktrigger valid=true', 'received body.type=paid'])('is a question in %s', (row) =>
    expect(judgedWith(row, 2)).toEqual([undefined, [row.split(' ')[0]]]),
  );

  it.each(['licenses plan=pro', 'payments payload.type=paid'])('is doubled in %s', (row) =>
    expect(judgedWith(row, 2)).toEqual(['doubled', []]),
  );

  it('is doubled if the table has no row for each delivery, and a lost row stays lost', () => {
    expect(judgedWith('webhooktrigger valid=true', 2, 3)).toEqual(['doubled', []]);
    expect(judgedWith('webhooktrigger valid=true', 0)).toEqual(['lost', []]);
  });
});
