import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { changesBetween, tablesOfCalls } from '../../../harness/learn/effects/changes.ts';
import { Masks } from '../../../harness/learn/effects/masks.ts';
import { addRuling } from '../../../harness/rulings/accept-file.ts';
import { readRulings } from '../../../harness/rulings/index.ts';
import type { Row, Snapshot } from '../../../harness/system/stores/state.ts';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import { linesOf } from '../model/lines.ts';
import { acceptanceOf } from '../policy/index.ts';
import { compare } from './compare.ts';
import { judge } from './judge.ts';

type State = Record<string, Row[]>;

let serial = 0;
const snapshotOf = (state: State): Snapshot => ({
  tables: Object.entries(state).map(([name, rows]) => ({
    name,
    kind: name === 'queue' || name === 'cache' ? name : 'rows',
    rows: new Map(rows.map((row, at) => [String(at), name === 'stock' ? row : { id: ++serial, ...row }])),
  })),
  unread: [],
});
const changesOf = (state: State) =>
  changesBetween(snapshotOf({ stock: [{ left: 9 }] }), snapshotOf({ stock: [{ left: 9 }], ...state }));

const capture = { kind: 'capture', cents: 1250 };
const placed = { orders: [{ state: 'new' }] };
const paid = { orders: [{ state: 'paid' }], payments: [capture], invoices: [{}], stock: [{ left: 8 }], cache: [{}] };
const step = (name: string, outcome: ToldStep['outcome'] = 'ok', said = ''): ToldStep => ({
  name,
  outcome,
  attempts: 1,
  said,
});
const success = [step('place'), step('pay')];
const ofType = (result: string): ToldStep[] => [step('place'), { ...step('pay'), result }];
const silence = [step('place'), step('pay', 'no answer')];

function endingOf(steps: ToldStep[], state: State) {
  const masks = new Masks((name) => name === 'audit');
  masks.learn([paid, paid, paid].map(changesOf));
  const states = [{}, placed, paid].map((one) => masks.effectsOf(changesOf(one)));
  const { compared, differences } = compare(
    steps,
    masks.effectsOf(changesOf(state)),
    { steps: success, states, path: [] },
    { isWritten: (table) => masks.isWritten(table), isNamed: () => false },
  );
  return { ...compared, wrong: judge({ ...compared, ...differences }, () => false) };
}

describe('an ending', () => {
  it.each<[string, ToldStep[], State, string | undefined]>([
    ['as without faults', success, paid, undefined],
    ['no answer, and nothing of that step', silence, placed, undefined],
    ['no answer, and all of that step', silence, paid, undefined],
    ['another type of result, and nothing of that step', ofType('PaymentQueued'), placed, 'review'],
    ['an error type, and nothing of that step', ofType('PaymentError'), placed, undefined],
    ['an error type, and all of that step', ofType('PaymentError'), paid, undefined],
    ['an error type that refuses, and nothing of that step', ofType('PaymentDeclinedError'), placed, undefined],
    ['an error type that refuses, and all of that step', ofType('PaymentDeclinedError'), paid, 'review'],
    ['an error type, and half of that step', ofType('PaymentError'), { ...placed, payments: [capture] }, 'half done'],
    ['an error type, and a further step', [...ofType('PaymentError'), step('ship')], paid, 'review'],
    ['a row in an ignored table', success, { ...paid, audit: [{}] }, undefined],
    ['two captures', success, { ...paid, payments: [capture, capture] }, 'doubled'],
    ['two captures without an answer', silence, { ...placed, payments: [capture, capture] }, 'doubled'],
    ['success without an invoice', success, { ...paid, invoices: [] }, 'lost'],
    ['success, and nothing of the last step', success, placed, 'lost'],
    ['a capture, and no more', silence, { ...placed, payments: [capture] }, 'half done'],
    ['an earlier step that is gone', silence, {}, 'half done'],
    [
      'a refund in place of the invoice',
      success,
      { ...paid, invoices: [], payments: [capture, { kind: 'refund' }] },
      'orphaned',
    ],
    ['a message that waits in place of the invoice', success, { ...paid, invoices: [], queue: [{}] }, 'review'],
    ['a failure that is reported with 200', [step('place'), step('pay', 'ok', 'ok=false')], placed, 'review'],
    ['a refusal', [step('place'), step('pay', 'refused')], placed, 'review'],
    ['a column that differs', success, { ...paid, orders: [{ state: 'odd' }] }, 'review'],
    ['stock that is taken twice', success, { ...paid, stock: [{ left: 7 }] }, 'review'],
    ['a cache without its key', success, { ...paid, cache: [] }, undefined],
    ['a cache with two', success, { ...paid, cache: [{}, {}] }, 'review'],
  ])('with %s', (_, steps, state, kind) => expect(endingOf(steps, state).wrong?.kind).toBe(kind));

  it('names the columns in which one row differs, and otherwise only the table', () => {
    const summaryOf = (state: State) => endingOf(success, { ...paid, ...state }).wrong?.summary;
    expect(summaryOf({ payments: [{ ...capture, cents: 1 }], stock: [{ left: 7 }] })).toBe(
      'something differs in payments.cents, stock.left',
    );
    expect(summaryOf({ orders: [{ state: 'new' }, { state: 'old' }] })).toBe('something differs in orders');
  });

  it.each<[ToldStep[], string]>([
    [
      [step('place', 'refused'), step('pay')],
      'the customer got an unexpected answer: place → refused; but it has left orders',
    ],
    [[step('place')], 'the journey ended after place → ok, and not as without faults'],
    [[step('place'), step('cancel')], 'the journey went on with cancel → ok instead of pay'],
  ])('names the step that went otherwise', (steps, summary) =>
    expect(endingOf(steps, placed).wrong?.summary).toBe(summary),
  );

  it('is a difference without ids, also in a table that only failures write', () => {
    const ending = endingOf(success, {
      ...paid,
      stock: [{ left: 7 }],
      errors: [{ order_id: 4, text: 'reset by peer' }],
    });
    expect(ending).toMatchObject({
      without: ['stock changed left=-1'],
      with: ['errors', 'stock changed left=-2'],
      ignorable: ['errors'],
    });
  });
});

it('a mask covers only what differs in all runs, and only its digits if that is enough', () => {
  const masks = new Masks(() => false);
  const runs = ['a', 'a', 'b'].map((state, at) =>
    changesOf({ events: [{ state, body: `{"type":"paid","of":"order-${at}"}` }] }),
  );
  masks.learn(runs);
  expect(linesOf(masks.effectsOf(runs[0] ?? []))).toEqual(['events body.of=order-* body.type=paid state=a']);
});

it.each([
  ['POST', 2],
  ['PUT', 1],
])('two equal calls of %s at a stand-in are %i effects', (method, count) => {
  const call = {
    standIn: 'files.example',
    method,
    path: '/a',
    headers: {},
    body: '',
    status: 200,
    responseBody: '',
    isEffect: true,
    at: 0,
  };
  expect(tablesOfCalls(['1', '2'].map((id) => ({ ...call, id })))[0]?.rows.size).toBe(count);
});

describe('the accept file', () => {
  const directory = temporaryDirectory();
  afterAll(() => directory.remove());
  const file = path.join(directory.path, 'accepted.yaml');
  const rulingsIn = (text: string) => {
    writeFileSync(file, text);
    return readRulings(file);
  };
  const refund = 'payments cents=1250 kind=refund';
  const ending = {
    journey: 'place',
    told: 'no answer',
    kind: 'half done',
    without: ['invoices'],
    with: [refund],
  } as const;

  it('matches by the columns that it names, and nothing more than its rows', () => {
    const { rulingOn } = rulingsIn(
      '\uFEFFaccept:\r\n- { told: no answer, without: [invoices], with: [payments kind=refund], because: x }',
    );
    expect(rulingOn(ending)).toEqual({ is: 'accepted', because: 'x' });
    const others = [
      { with: [refund, refund] },
      { with: ['payments removed kind=refund'] },
      { told: 'success' },
      { kind: 'died' },
    ] as const;
    expect(others.filter((other) => rulingOn({ ...ending, ...other }))).toEqual([]);
  });

  it('matches nothing by a word that is no value', () => {
    const { rulingOn } = rulingsIn('accept: [{ without: [invoices], with: [payments refund], because: x }]');
    expect(rulingOn(ending)).toBeUndefined();
  });

  it('takes `*` for any time, and an offset only for itself', () => {
    const extended = { ...ending, without: [], with: ['plans changed ends=+60d'] };
    const accepts = (word: string) =>
      rulingsIn(`accept: [{ with: [plans changed ${word}], because: x }]`).rulingOn(extended) !== undefined;
    expect(['ends=*', 'ends=+60d', 'ends=+30d'].map(accepts)).toEqual([true, true, false]);
  });

  describe('of the first version', () => {
    const ruling = (entry: string, rest: object, leftOut: string[] = [], list = 'accept') =>
      rulingsIn(`${list}: [{ ${entry}, because: x }]`).rulingOn({ ...ending, with: [], without: [], ...rest }, leftOut)
        ?.is;

    it.each([
      ["'wallet changed balance=$*'", ['wallet changed balance=-10']],
      ["'wallet changed balance=$*,*'", ['wallet changed balance=-10']],
      ["'wallet changed points=*'", ['wallet changed points=+2.5']],
      ["'orders total=$1,200.50'", ['orders state=new total=1200.5']],
      ["'orders total=-$5.00'", ['orders total=-5']],
      ['stock item=mug, stock removed item=mug', ['stock changed left=-1']],
    ])('still matches with %s', (lines, without) => {
      expect(ruling(`without: [${lines}]`, { without })).toBe('accepted');
    });

    it.each([
      ["'orders total=$12.50'", ['orders total=25']],
      ["'orders total=*'", ['orders total=-5']],
      ["'wallet changed balance=$*'", ['wallet changed state=-10']],
      ["'wallet changed state=*'", ['wallet changed state=closed']],
    ])('does not match with %s', (lines, without) => {
      expect(ruling(`without: [${lines}]`, { without })).toBeUndefined();
    });

    it.each([
      ["'wallet changed balance=$*'", 'wallet changed balance=-10', 'accepted'],
      ["'wallet changed balance=$*'", 'wallet changed balance=-20', undefined],
      ['wallet, wallet removed', 'wallet changed balance=-10', 'accepted'],
      ['wallet, wallet removed', 'wallet changed owner=bob', undefined],
    ])('with %s takes only the usual change for %s', (lines, line, expected) => {
      const brief = { stoppedAt: ['wallet changed balance=-10'] };
      expect(ruling(`with: [${lines}]`, { with: [line], brief })).toBe(expected);
    });

    it.each(['accept', 'reject'])('may %s by a mask that now covers only other rows', (list) => {
      const rest = { without: ['meta name=state value=paid'], unmasked: ['meta.value'] };
      expect(ruling("without: ['meta name=state value=*']", rest, [], list)).toBe(`${list}ed`);
    });

    it('may list keys that are no longer compared, but then rejects nothing', () => {
      const entry = "without: [invoices, 'cache/lock:* value=1']";
      const rest = { without: ['invoices'] };
      expect(ruling(entry, rest, ['cache/lock:*'])).toBe('accepted');
      expect(ruling(entry, rest)).toBeUndefined();
      expect(ruling(entry, rest, ['cache/lock:*'], 'reject')).toBeUndefined();
      expect(ruling("without: ['cache/lock:*']", {}, ['cache/lock:*'])).toBeUndefined();
    });
  });

  it('takes the lines that a report prints', () =>
    expect(rulingsIn(acceptanceOf(ending)).rulingOn(ending)?.is).toBe('accepted'));

  it('keeps its comments when rulings are added', () => {
    rulingsIn('# ours\nignore:\n');
    addRuling(file, { part: 'ignore', name: 'log' }, 'a: log');
    addRuling(file, { list: 'reject', ending }, 'wrong');
    const { isIgnored, rulingOn } = readRulings(file);
    expect([['log', 'log.text', 'logins'].map(isIgnored), rulingOn(ending)?.is]).toEqual([
      [true, true, false],
      'rejected',
    ]);
    expect(readFileSync(file, 'utf8')).toContain('# ours');
  });

  it('ignores only the table that was asked about, if its name has a `*` for an id', () => {
    const names = ['redis/*', 'redis/*.value', 'redis/orders', 'redis/cart:*', 'redis/cart:*:paid'];
    expect(names.filter(rulingsIn('ignore: { redis/*: all }').isIgnored)).toEqual(names);
    rulingsIn('');
    for (const ignore of ['redis/*', 'redis/cart:*']) addRuling(file, { part: 'ignore', name: ignore }, 'a cache');
    const { isIgnored, stillIgnores } = readRulings(file);
    expect(names.filter(isIgnored)).toEqual(['redis/*', 'redis/*.value', 'redis/cart:*']);
    expect(['redis/\\*', 'redis/*'].map(stillIgnores)).toEqual([true, false]);
    addRuling(file, { part: 'ignore', name: 'redis/key:***API_KEY***' }, 'a cache');
    expect(readRulings(file).isIgnored('redis/key:hunter')).toBe(true);
  });

  it('is refused with the place of its mistake', () => {
    expect(() => rulingsIn('accept: [{ with: [a] }]')).toThrow('accept: 0: because: expected the reason');
  });
});
