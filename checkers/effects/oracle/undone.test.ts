import { describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { Oracle } from './assess.ts';
import type { Observation } from './finding.ts';
import { pathOf } from './path.ts';
import { effectsOf, refusal, rulingsOf, type State, silence, success } from './test-support/order.ts';

interface More extends Partial<Observation> {
  readonly accepted?: string;
  /** The states after each step. Default: one step. */
  readonly states?: readonly State[];
}

function assessed(
  path: readonly State[],
  state: State,
  { accepted = '', states = path.slice(-1), ...more }: More = {},
) {
  const looks = path.map((one, at) => ({ effects: effectsOf(one), isOfOneTransaction: at === 0 }));
  const steps = states.map((_, at): ToldStep => ({ ...(success[0] as ToldStep), name: `POST /${at}` }));
  const usual = { steps: states.length === 1 ? success : steps, states: [{}, ...states].map(effectsOf) };
  const oracle = new Oracle(new Map([['order', { ...usual, path: pathOf([looks, looks]) }]]), rulingsOf(accepted));
  return oracle.assess({ journey: 'order', steps: usual.steps, effects: effectsOf(state), ...more });
}

function judged(...given: Parameters<typeof assessed>) {
  const { finding } = assessed(...given);
  if (finding?.ruling !== undefined) return finding.ruling.isByPolicy ? 'compensated' : finding.ruling.is;
  return finding?.kind === 'orphaned' ? `orphaned ${finding.harmed?.table}` : finding?.kind;
}

const placed = { order: 'orders status=new', item: 'order_items sku=a', event: 'outbox topic=placed' };
const charged = { ...placed, charge: 'charges amount_cents=500' };
const held = { ...charged, hold: 'reservations quantity=1', stock: 'products changed stock=-1' };
const shipped = {
  ...held,
  parcel: 'shipments to=ann',
  order: 'orders status=shipped',
  mail: 'notifications kind=sent',
};
const saga = [placed, charged, held, shipped];
const refund = 'refunds amount_cents=500';
const undone = { ...charged, refund, order: 'orders status=cancelled' };

describe('what also happens without faults', () => {
  const refunded = { ...charged, refund };
  it.each<[string, State, string]>([
    ['a second refund of one payment', { ...refunded, again: refund }, 'doubled'],
    ['a second item', { ...refunded, again: placed.item }, 'review'],
  ])('is no excuse for a second refund, but for other repeats: %s', (_, state, kind) =>
    expect(judged([placed, charged, refunded], state, { crowd: { withoutFaults: ['refunds', 'order_items'] } })).toBe(
      kind,
    ),
  );
});

describe('work that has failed', () => {
  it.each<[string, State, More?]>([
    ['its charge is refunded', undone],
    ['its refund says that it is through', { ...undone, refund: `${refund} status=succeeded` }],
    ['nothing was charged', { ...placed, order: 'orders status=failed' }],
    ['its hold says that it is released', { ...undone, hold: 'reservations quantity=1 status=released' }],
    ['the customer is told about it', { ...undone, sorry: 'notifications kind=sorry' }],
    ['the customer got no answer', undone, { steps: silence }],
    ['only the response says so', { charge: charged.charge, refund }, { steps: refusal }],
  ])('is compensated if %s', (_, state, more) => expect(judged(saga, state, more)).toBe('compensated'));

  it.each<[string, State, string]>([
    ['its charge', { ...undone, refund: undefined }, 'charges'],
    ['its shipment', { ...undone, parcel: shipped.parcel }, 'shipments'],
    ['its reservation', { ...undone, hold: held.hold }, 'reservations'],
    ['the stock', { ...undone, stock: held.stock }, 'products'],
    ['everything but its money', { ...shipped, refund }, 'orders'],
  ])('breaks a law if it keeps %s', (_, state, table) => expect(judged(saga, state)).toBe(`orphaned ${table}`));

  it.each([
    ['inventory changed on_hand=-1', 'orphaned inventory'],
    ['inventory changed lookups=+1', 'review'],
    ['inventory changed on_hand=-1 picks_until_recount=-1', 'review'],
    ['rate_limits changed on_hand=-1', 'review'],
  ])('knows the stock by its table and its direction: %s', (stock, expected) =>
    expect(judged([placed, charged, { ...held, stock }, { ...shipped, stock }], { ...undone, stock })).toBe(expected),
  );

  it.each<[string, State, More?]>([
    ['only a part is refunded', { ...undone, refund: 'refunds amount_cents=100' }],
    ['the refund has failed', { ...undone, refund: `${refund} status=failed`, case: 'reconciliations why=refund' }],
    ['nothing tells a customer who saw success', { charge: charged.charge, refund }],
    ['an unknown row stays', { ...undone, more: 'wishes text=a' }],
    ['the news of its end is there', { ...undone, mail: shipped.mail }],
    ['the refund is only asked for', { ...undone, refund: `${refund} status=pending` }],
    ['the only number of the refund is another', { ...undone, refund: 'refunds price=1' }],
    ['only its payment has failed, after a success', { charge: `${charged.charge} status=error` }],
    ['a message still waits', { ...undone, message: 'broker/unacknowledged' }],
    ['a broker still holds its work', undone, { isHeld: true }],
    ['a row may release its hold', { ...undone, hold: held.hold, more: 'releases quantity=1' }],
  ])('is to review if %s', (_, state, more) => expect(judged(saga, state, more)).toBe('review'));

  it('raises a question for a log that has a row too many, and none for one that it never came to', () => {
    const log = 'audit_log action=ship';
    const suspects = (state: State) => assessed([...saga, { ...shipped, log }], state).suspects;
    expect([suspects(undone), suspects({ ...undone, log, again: log })]).toEqual([[], ['audit_log']]);
  });

  it.each([
    ['a call that may have taken money', 'pay.example/payment_intents amount=5 confirm=true'],
    ['a text message', 'sms.example/notifications text=confirmed'],
    ['the news of its payment', 'events type=OrderPaid'],
  ])('is not compensated if it leaves %s', (_, stays) => {
    const path = [placed, charged, { ...charged, stays }, { ...shipped, stays }];
    expect(judged(path, { ...undone, stays })).not.toBe('compensated');
  });

  it('is compensated if the news of its payment is taken back', () => {
    const stays = 'events type=OrderPaid';
    const path = [placed, charged, { ...charged, stays }, { ...shipped, stays }];
    expect(judged(path, { ...undone, stays, back: 'events type=OrderCancelled' })).toBe('compensated');
  });

  it('shares no id with an ending that is still open, or that breaks other invariants', () => {
    const broken = (name: string) => ({ failedCheck: `the invariant "Rule ${name}" is broken` });
    const ids = [{}, { isHeld: true as const }, broken('1'), broken('2')].map(
      (more) => assessed(saga, undone, more).finding?.id,
    );
    expect(new Set(ids).size).toBe(4);
  });

  it('is to review if its hold may expire', () => {
    const hold = 'reservations expires_at=+15m';
    const path = [placed, charged, { ...charged, hold }, { ...shipped, hold }];
    expect(judged(path, { ...undone, hold })).toBe('review');
  });

  it('is not compensated if only its job says that it has failed', () => {
    const path = [{ job: 'jobs status=queued' }, { job: 'jobs status=done', invoice: 'invoices cents=5' }];
    expect(judged(path, { job: 'jobs status=failed' })).toBe('review');
  });

  it('is not compensated if it has its result, and was then marked as failed', () => {
    const path = [{ order: 'orders status=new' }, { order: 'orders status=done ticket=7' }];
    expect(judged(path, { order: 'orders status=failed ticket=7' })).toBe('review');
  });

  it.each([
    [{ again: refund }, 'doubled'],
    [{ again: `${refund} key=$id:2`, refund: `${refund} key=$id:1` }, 'doubled'],
  ])('is never refunded twice: %j', (more, kind) => expect(judged(saga, { ...undone, ...more })).toBe(kind));

  it('still has to keep its services alive and its reads working', () => {
    expect(judged(saga, undone, { died: ['worker'] })).toBe('died');
    const unlike = [[], [{ field: 'http-status', seen: '500', usual: '200' }]];
    const readBack = { reads: [{ name: 'GET /orders/:id', status: 500, unlike }], hasAged: false };
    expect(judged(saga, undone, { readBack })).toBe('unreadable');
  });

  it('can be rejected, and is lost if compensation is overruled', () => {
    const path = [{ order: 'orders status=new' }, { order: 'orders status=done', invoice: 'invoices cents=5' }];
    const entry = '{ with: [orders status=failed], without: [orders, invoices], because: x }';
    const failed = { order: 'orders status=failed' };
    expect(judged(path, failed)).toBe('compensated');
    expect(judged(path, failed, { accepted: `reject: [${entry}]` })).toBe('rejected');
    expect(judged(path, failed, { accepted: 'overrule: { compensation: x }' })).toBe('lost');
  });
});

describe('a second try of work that was undone', () => {
  const triedAgain = (state: State) =>
    judged(saga, undone, {
      steps: silence,
      secondTry: { at: 0, told: success[0] as ToldStep, effects: effectsOf(state) },
    });
  const anew = Object.fromEntries(Object.entries(shipped).map(([key, line]) => [`${key} again`, line]));

  it('may change nothing', () => expect(triedAgain(undone)).toBe('compensated'));
  it('may buy anew', () => expect(triedAgain({ ...undone, ...anew })).toBe('compensated'));
  it('must not ship what was refunded', () => expect(triedAgain({ ...shipped, refund })).toBe('orphaned orders'));
  it('is to review if it leaves anything else', () =>
    expect(triedAgain({ ...undone, more: 'wishes' })).not.toBe('compensated'));
});

describe('a journey of several steps', () => {
  const paid = { charge: charged.charge };
  const [asked, done] = [
    { ...paid, ticket: 'tickets status=new' },
    { ...paid, ticket: 'tickets status=issued' },
  ];
  const failed = 'tickets status=failed';

  it('must return what an earlier step has paid', () => {
    const more = { states: [paid, done] };
    expect(judged([paid, asked, done], { ...paid, ticket: failed }, more)).toBe('orphaned charges');
    expect(judged([paid, asked, done], { ...paid, ticket: failed, refund }, more)).toBe('compensated');
  });

  it('must keep what a later step was promised', () => {
    const subscribed = { ...done, news: 'subscribers name=ann' };
    const more = { states: [done, subscribed] };
    expect(judged([paid, asked, done, subscribed], { ...paid, ticket: failed, refund }, more)).toBe('review');
  });

  it('may ship one order, and undo the next', () => {
    const first = { order: 'orders id=$a status=done', charge: 'charges cents=5 id=$a', parcel: 'shipments id=$a' };
    const second = { other: 'orders id=$b status=new', paid: 'charges cents=7 id=$b' };
    const both = { ...first, ...second, other: 'orders id=$b status=done' };
    const state = { ...first, ...second, other: 'orders id=$b status=failed', back: 'refunds cents=7 id=$b' };
    expect(judged([first, { ...first, ...second }, both], state, { states: [first, both] })).toBe('compensated');
  });
});

describe('a shop with German names', () => {
  const bestellt = { order: 'bestellungen zustand=pending' };
  const bezahlt = { ...bestellt, charge: 'zahlungen betrag=500' };
  const path = [bestellt, bezahlt, { ...bezahlt, order: 'bestellungen zustand=confirmed' }];
  const failed = { ...bezahlt, order: 'bestellungen zustand=failed' };
  const refunded = { ...failed, refund: 'erstattungen betrag=500' };

  it.each<[string, State, string]>([
    ['{}', failed, 'review'],
    ['{ zahlungen: money }', failed, 'orphaned zahlungen'],
    ['{ zahlungen.betrag: money }', failed, 'orphaned zahlungen'],
    ['{ zahlungen: money, zahlungen.betrag: amount }', failed, 'orphaned zahlungen'],
    ['{ zahlungen: money }', refunded, 'review'],
    ['{ zahlungen: money, erstattungen: refund }', refunded, 'compensated'],
    ['{ zahlungen: money }', { ...failed, order: 'bestellungen zustand=storniert' }, 'review'],
    [
      '{ zahlungen: money, bestellungen.zustand=storniert: failed }',
      { ...failed, order: 'bestellungen zustand=storniert' },
      'orphaned zahlungen',
    ],
  ])('with the roles %s judges %j as %s', (roles, state, expected) =>
    expect(judged(path, state, { accepted: `roles: ${roles}` })).toBe(expected),
  );

  it.each(['zahlungen: geld', 'zahlungen: amount', 'a.b=c: money'])(
    'refuses the role %s, and lists those that fit',
    (line) => expect(() => rulingsOf(`roles: { ${line} }`)).toThrow(/money, refund.*amount.*failed/s),
  );

  it('notes a role whose table no customer writes', () => {
    const rulings = rulingsOf('roles: { zahlung: money, zahlungen: money }');
    for (const row of effectsOf(bezahlt)) rulings.rolesOf(row);
    expect(rulings.unused()).toEqual([expect.stringContaining('roles: zahlung in')]);
  });
});
