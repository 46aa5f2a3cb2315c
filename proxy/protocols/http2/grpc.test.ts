/** Real gRPC calls through a proxy. */
import { once } from 'node:events';
import { status } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import type { FaultAction } from '../../../core/contracts/links.ts';
import { openPlane } from '../http1/link/test-support/index.ts';
import { http2 } from './index.ts';
import { connectPayments, servePayments } from './test-support/payments.ts';

async function callThroughProxy() {
  const plane = openPlane({ protocol: http2 });
  const service = await servePayments();
  return { plane, service, client: connectPayments(await plane.edgeTo(service.port)) };
}

test('a call is recorded with what its headers say of retries and leaders', async () => {
  const { plane, client } = await callThroughProxy();
  await client.pay({ order: 1 }, { 'idempotency-key': 'k1', 'x-attempt': '2', 'x-fencing-token': '7' });
  const [record] = await plane.recorded(1);
  expect(record).toMatchObject({
    method: 'POST',
    kind: 'Pay',
    path: '/shop.Payments/Pay',
    status: 200,
    outcome: 'completed',
  });
  expect(record).toMatchObject({ idempotencyKey: 'k1', attempt: 2, fencingToken: 7 });
  expect(record).not.toHaveProperty('problem');
});

test('the status of a refused call is what HTTP would say, and its code is the problem', async () => {
  const { plane, client } = await callThroughProxy();
  const expected: readonly (readonly [keyof typeof status, number])[] = [
    ['CANCELLED', 499],
    ['UNKNOWN', 500],
    ['INVALID_ARGUMENT', 400],
    ['DEADLINE_EXCEEDED', 504],
    ['NOT_FOUND', 404],
    ['ALREADY_EXISTS', 409],
    ['PERMISSION_DENIED', 403],
    ['RESOURCE_EXHAUSTED', 429],
    ['FAILED_PRECONDITION', 400],
    ['ABORTED', 409],
    ['OUT_OF_RANGE', 400],
    ['UNIMPLEMENTED', 501],
    ['INTERNAL', 500],
    ['UNAVAILABLE', 503],
    ['DATA_LOSS', 500],
    ['UNAUTHENTICATED', 401],
  ];
  for (const [name] of expected)
    await expect(client.pay({ order: 1, refuseWith: status[name] })).rejects.toMatchObject({ code: status[name] });
  const records = await plane.recorded(expected.length);
  expect(records.map((record) => [record.problem, record.status])).toEqual(
    expected.map(([name, http]) => [`grpc ${status[name]}`, http]),
  );
});

test('a call that the client cancels is recorded as such', async () => {
  const { plane, client } = await callThroughProxy();
  const call = client.follow();
  call.write({ order: 1 });
  await once(call, 'data');
  call.cancel();
  await once(call, 'error');
  expect(await plane.recorded(1)).toMatchObject([{ path: '/shop.Payments/Follow', outcome: 'caller-closed' }]);
});

/** Applies the action to the calls with the header `hit`. */
async function hitThroughProxy(action: FaultAction) {
  const all = await callThroughProxy();
  all.plane.plane.addRule({
    id: 'fault',
    decide: ({ headers, kind }) => (headers['hit'] || kind === 'Follow' ? action : undefined),
  });
  return all;
}

const unavailable = { code: status.UNAVAILABLE, details: 'injected by a fault' };

test('a failed call gets UNAVAILABLE and has no effect, while others go on over its connection', async () => {
  const { plane, service, client } = await hitThroughProxy({ label: 'error', does: 'fail' });
  // Together they are far more than the window of the connection. All but the first refer to headers of a failed call.
  const note = 'n'.repeat(40_000);
  const calls = [1, 2, 3, 4, 5, 6].map((order) =>
    client
      .pay({ order, note }, { tenant: 'a', ...(order % 2 === 1 && { hit: 'yes' }) })
      .catch((error: unknown) => error),
  );
  expect(await Promise.all(calls)).toMatchObject([2, 4, 6].flatMap((order) => [unavailable, { order }]));
  expect(service.payments.map(({ order }) => order).sort()).toEqual([2, 4, 6]);
  const records = await plane.recorded(6);
  expect(new Set(records.map(({ connection }) => connection)).size).toBe(1);
  const failed = { status: 503, problem: 'grpc 14', effect: 'none', outcome: 'completed' };
  expect(records.filter(({ faults }) => faults.includes('error'))).toMatchObject([failed, failed, failed]);
});

test('failed calls with the same message have the same digest, whatever their headers are', async () => {
  const plane = openPlane({ protocol: http2, idPrefix: 'journey' });
  plane.plane.addRule({ id: 'all', decide: () => ({ label: 'error', does: 'fail' }) });
  const client = connectPayments(await plane.edgeTo((await servePayments()).port));
  for (const [at, order] of [1, 1, 2].entries()) await client.pay({ order }, { 'x-attempt': `${at}` }).catch(String);
  const [first, second, other] = (await plane.recorded(3)).map(({ failedBodyDigest }) => failedBodyDigest);
  expect([first === second, first === other]).toEqual([true, false]);
});

test('a stream fails without waiting for its end', async () => {
  const { client } = await hitThroughProxy({ label: 'error', does: 'fail' });
  const call = client.follow();
  call.write({ order: 1 });
  expect(await once(call.resume(), 'error')).toMatchObject([unavailable]);
  expect(await client.pay({ order: 2 })).toEqual({ order: 2 });
});

test.each(['afterwards', 'meanwhile'] as const)('a call is delivered a second time %s', async (when) => {
  const { plane, service, client } = await hitThroughProxy({ label: 'twice', does: 'repeat', when });
  const payment = { order: 1, note: 'n'.repeat(40_000) };
  expect(await client.pay(payment, { hit: 'y'.repeat(300), 'idempotency-key': 'k1' })).toEqual(payment);
  const records = await plane.recorded(2);
  expect(service.payments).toEqual([payment, payment]);
  expect(records.find(({ faults }) => faults.includes('copy'))).toMatchObject({
    name: 'shop.Payments/Pay',
    idempotencyKey: 'k1',
    status: 200,
    outcome: 'completed',
    forwardedAt: expect.any(Number),
  });
});
