import { describe, expect, it } from 'vitest';
import type { FaultRule, RequestView } from '../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { Instance, Learned } from '../../../learn/index.ts';
import type { PlannedFailure, SeenSeam } from '../../../plan/index.ts';
import { Owners } from './owners.ts';

const [ann, bob] = ['qd3tlovj00001', 'qd3tlovj00002'] as const;
const order = '6f1c2a9e-0b7d-4c55-9a31-2e8f0d6b7c44';
const edge = { from: 'api-1', to: 'db-1' };
const seamAt = (occurrence: number) =>
  ({ from: 'api', to: 'db', name: 'UPDATE', occurrence, view: { shape: 's' } }) as SeenSeam;
const journeyOf = (...seams: SeenSeam[]) => ({ seams, unsteady: [] }) as unknown as Learned;

function tracking({ isBackground = false } = {}) {
  const rules: FaultRule[] = [];
  const listeners: ((record: TrafficRecord) => void)[] = [];
  const plane = { addRule: (rule: FaultRule) => rules.push(rule), onTraffic: (one: never) => listeners.push(one) };
  const owners = new Owners({
    system: { plane, idPrefix: 'qd3tlovj', settler: { activity: { background: { mayInclude: () => isBackground } } } },
    roleOf: (node: string) => node.replace(/-\d$/, ''),
    names: { steady: (name: string) => name },
  } as unknown as Instance);
  let receivedAt = 0;
  function send(body: string | Buffer, more: Partial<RequestView> = {}, behindHead = ''): RequestView {
    const request: RequestView = {
      method: 'UPDATE',
      shape: 's',
      path: '',
      receivedAt: ++receivedAt,
      edge,
      headers: {},
      ...more,
    };
    rules[0]?.read?.(request, Buffer.from(body), Buffer.from(behindHead));
    rules[0]?.decide(request);
    return request;
  }
  const end = (request: RequestView, more: object) =>
    listeners[0]?.({ ...request, ...edge, outcome: 'completed', faults: [], ...more } as never);
  return { owners, send, end };
}

it('finds owners in the headers and the body, and counts a repeated id once', () => {
  const { owners, send } = tracking();
  const requests = [send('', { headers: { key: `${ann}000` } }), send(`${ann}000 ${ann}001 ${bob}000`), send('')];
  expect(requests.map(owners.of)).toEqual([[ann], [ann, bob], []]);
});

it('finds an owner in what has come of the body of HTTP, but does not rely on that', () => {
  const { owners, send } = tracking();
  const request = send('POST /orders', { protocol: 'http1' }, `{"customer":"${ann}000"}`);
  expect([owners.of(request), owners.sightings.haveIds(seamAt(1))]).toEqual([[ann], false]);
});

it('keeps interleaved transactions apart, and gives no owner to the next one on a connection', () => {
  const { owners, send } = tracking();
  send(ann, { connection: 1, transaction: 'a' });
  send(bob, { connection: 2, transaction: 'b' });
  const later = [send('', { connection: 1, transaction: 'a' }), send('', { connection: 1, transaction: 'c' })];
  expect(later.map(owners.of)).toEqual([[ann], []]);
});

it('follows an id that a response has returned, also if another customer is shown it later', () => {
  const { owners, send } = tracking();
  for (const customer of [ann, bob]) send(customer).readResponse?.(Buffer.from(`[{"id":"${order}"}]`));
  expect(owners.of(send(`charge ${order}`))).toEqual([ann]);
});

describe('a serial id', () => {
  const ofClient = { edge: { from: clients, to: 'api-1' }, protocol: 'http1' };
  const ok = 'HTTP/1.1 202 \r\nTransfer-Encoding: chunked\r\n\r\n';
  /** Each of these customers gets the response. Returns the owners of a later request without a key. */
  function ownersAfter(response: readonly string[], path: string, customers = [ann as string], to = 'api-2') {
    const { owners, send } = tracking();
    for (const customer of customers) {
      const request = send(customer, { ...ofClient, method: 'POST', path: '/orders' });
      for (const part of response) request.readResponse?.(Buffer.from(part));
    }
    return owners.of(send('', { ...ofClient, edge: { from: clients, to }, method: 'GET', path }));
  }

  it.each([
    [[`${ok}1f\r\n{"user":{"id":3},`, '"id":85}\r\n0\r\n\r\n'], '/orders/85?full'],
    [[`${ok}{"data":{"id":"85"}}`], '/orders/85/lines'],
    [['HTTP/1.1 201 \r\nLocation: http://shop.example/orders/85\r\n\r\n'], '/orders/85'],
  ])('is followed in the path of what its customer has created: %j', (response, path) => {
    expect(ownersAfter(response, path)).toEqual([ann]);
  });

  it.each([
    [`${ok}{"id":85}`, '/carts/85'],
    [`${ok}{"id":85}`, '/orders/851'],
    [`${ok}{"user":{"id":85}}`, '/orders/85'],
    [`${ok}[{"id":85}]`, '/orders/85'],
    ['HTTP/1.1 409 \r\n\r\n{"id":85}', '/orders/85'],
  ])('is not followed anywhere else: %j %s', (response, path) => {
    expect(ownersAfter([response], path)).toEqual([]);
  });

  /** As PostgreSQL's Bind has them. */
  const bound = (...values: readonly (number | string | Buffer)[]): Buffer =>
    Buffer.concat(
      values.flatMap((value) => {
        const bytes = typeof value === 'number' ? Buffer.from(value.toString(16).padStart(16, '0'), 'hex') : value;
        return [Buffer.from([0, 0, 0, bytes.length]), Buffer.from(bytes)];
      }),
    );
  const statement = (path: string) => ({ protocol: 'postgres', path });
  function withOrders() {
    const tracked = tracking();
    for (const [at, customer] of [ann, bob].entries())
      tracked
        .send(customer, { ...ofClient, method: 'POST', path: '/orders' })
        .readResponse?.(Buffer.from(`${ok}{"id":${85 + at}}`));
    return tracked;
  }

  it.each([
    ['{"amountCents":86,"orderId":85}', {}, [ann]],
    ['select * from payments where order_id = 86', {}, [bob]],
    [bound(2500, 85), statement('insert into payments (cents, order_id) values ($1, $2)'), [ann]],
    [bound('86'), statement('select * from payments where order_id = $1'), [bob]],
    ['{"paymentId":85,"quantity":86,"reorderId":85}', {}, []],
    [bound(85), statement('select * from payments where user_id = $1'), []],
    [bound(85), statement('select id, order_id from payments where id = $1'), []],
    [bound(85), statement('update payments set cents = $1 returning order_id'), []],
    [bound(85, 86), statement('insert into lines (order_id, quantity) values ($1, $2)'), []],
    [bound(85, 86), statement('update payments set order_id = $1 where id = $2'), []],
  ])('is followed under its name: %#', (body, more, expected) => {
    const { owners, send } = withOrders();
    expect(owners.of(send(body, more))).toEqual(expected);
  });

  it('does not give a transaction a second owner, and leads on to a UUID in binary', () => {
    const { owners, send } = withOrders();
    const uuid = Buffer.from(order.replaceAll('-', ''), 'hex');
    const within = { ...statement('update payments set order_id = $1, event = $2'), connection: 1, transaction: 'a' };
    send(bound(85, uuid), within);
    const later = [send(bound(86), within), send(bound(uuid), statement('update outbox')), send(order)];
    expect(later.map(owners.of)).toEqual([[ann], [ann], [ann]]);
  });

  it('is followed in a call that has come before the response, once that call has ended', () => {
    const { owners, send, end } = tracking();
    const placed = send(ann, { ...ofClient, method: 'POST', path: '/orders' });
    const call = send('{"orderId":85}', { protocol: 'http1' });
    placed.readResponse?.(Buffer.from(`${ok}{"id":85}`));
    end(call, {});
    expect([owners.of(call), owners.sightings.haveIds(seamAt(1))]).toEqual([[ann], false]);
  });

  it('is not followed at another service, or if two customers have got it', () => {
    const response = [`${ok}{"id":85}`];
    expect(ownersAfter(response, '/orders/85', [ann], 'billing-1')).toEqual([]);
    expect(ownersAfter(response, '/orders/85', [ann, bob])).toEqual([]);
  });
});

it('follows no id that two customers send, such as a key of the API', () => {
  const { owners, send } = tracking();
  for (const customer of [ann, bob]) send(`${customer} ${order}`);
  expect(owners.of(send(order))).toEqual([]);
});

it.each([false, true])('trusts ids after an anonymous request only if that may be background (%s)', (isBackground) => {
  const { owners, send } = tracking({ isBackground });
  for (const body of [ann, '']) send(body);
  expect(owners.sightings.haveIds(seamAt(1))).toBe(isBackground);
});

it('aims two faults at two customers, each at its own count of equal requests, and at none whose request has failed', () => {
  const { owners, send, end } = tracking();
  const journey = journeyOf(seamAt(1), seamAt(2));
  const aims = journey.seams.map((seam) => owners.aimAt({ seam, kind: {} } as PlannedFailure, journey));
  const hitsOn = (customer: string) => {
    const request = send(customer);
    return aims.map((aim) => aim.matches(request, false));
  };
  end(send('qd3tlovj00003'), { outcome: 'dropped' });
  expect([ann, ann, 'qd3tlovj00003', bob, bob].map(hitsOn)).toEqual([
    [true, false],
    [false, false],
    [false, false],
    [false, false],
    [false, true],
  ]);
});

it('keeps a request out of groups if it may be part of a batch', () => {
  const { owners, send } = tracking();
  send(ann);
  const before = owners.sightings.standsOut(seamAt(1), journeyOf(seamAt(1)));
  send(`${ann} ${bob}`);
  expect([before, owners.sightings.standsOut(seamAt(1), journeyOf(seamAt(1)))]).toEqual([true, false]);
});

it('tells polls apart by their ids only if several customers have had their own', () => {
  const { owners, send } = tracking({ isBackground: true });
  const journey = journeyOf(seamAt(1));
  for (const _ of [1, 2]) send(`poll ${ann}`);
  expect([owners.sightings.haveIds(seamAt(1)), owners.sightings.tellApart(seamAt(1), journey)]).toEqual([true, false]);
  send(`poll ${bob}`);
  expect(owners.sightings.tellApart(seamAt(1), journey)).toBe(true);
});

it('tells a request that either node sends for its customers from one that only the leader sends', () => {
  const { owners, send } = tracking();
  const ofOther = { edge: { ...edge, from: 'api-2' } };
  const comesFromAnyNode = () => owners.sightings.comesFromAnyNode(seamAt(1));
  for (const id of [ann, bob]) send(id);
  send('for no customer', ofOther);
  expect(comesFromAnyNode()).toBe(false);
  send(bob, ofOther);
  expect(comesFromAnyNode()).toBe(true);
});
