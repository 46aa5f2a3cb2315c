import { describe, expect, it } from 'vitest';
import { type Conversation, contexts, readAll } from '../../messages/test-support/conversation.ts';
import { createReader } from './index.ts';
import { readTable } from './table.ts';
import * as frames from './test-support/frames.ts';

const { bind, broker, client, consume, declareExchange, deliver, opening, publish, reject, tableOf } = frames;
type Values = Parameters<typeof tableOf>[0];

const declare = (queue: string, values: Values = {}): Buffer => frames.declare(queue, tableOf(values));
const backToWork = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'work' };
const waiting = declare('wait', { 'x-message-ttl': 45_000, ...backToWork });

/** Of the last request. */
const redeliveryAfter = (...conversation: Conversation) =>
  readAll(createReader(contexts()()), [opening, client(consume('work')), ...conversation]).requests.at(-1)?.head
    .redelivery;
const delayOf = (...sent: (Buffer | Buffer[])[]): number | undefined => redeliveryAfter(client(...sent))?.inMs;

describe('a publish to an exchange', () => {
  it.each([
    ['direct', 'invoice', 'invoice', true],
    ['direct', 'invoice', 'wait', false],
    ['fanout', '', 'anything', true],
    ['topic', 'retry.*', 'retry.invoice', true],
    ['topic', 'retry.*', 'retry.invoice.eu', false],
    ['topic', '#.retry.#', 'retry', true],
    ['topic', 'a.#.z', 'a.b.c.z', true],
    ['topic', 'a.#.z', 'b.z', false],
    ['x-consistent-hash', '1', 'invoice', true],
  ])('of type %s, bound by %s, with the key %s is delayed: %s', (type, bound, key, isDelayed) => {
    const topology = [waiting, declareExchange('later', type), bind('wait', 'later', bound)];
    expect(delayOf(...topology, publish(key, { exchange: 'later' }))).toBe(isDelayed ? 45_000 : undefined);
  });

  it.each([
    ['all', { step: 2, kind: 'mail' }, 45_000],
    ['all', { step: 2 }, undefined],
    ['any', { step: 2 }, 45_000],
  ])('is routed by %s of its headers %o', (match, headers, delayMs) => {
    const binding = bind('wait', 'later', '', tableOf({ 'x-match': match, step: 2, kind: 'mail' }));
    const message = publish('', { exchange: 'later', table: tableOf(headers) });
    expect(delayOf(waiting, declareExchange('later', 'headers'), binding, message)).toBe(delayMs);
  });

  it('follows a binding to another exchange, and comes out of a cycle', () => {
    const exchanges = [frames.bindExchange('b', 'a', ''), frames.bindExchange('a', 'b', '')];
    expect(delayOf(waiting, ...exchanges, bind('wait', 'b', ''), publish('', { exchange: 'a' }))).toBe(45_000);
  });

  it.each([
    ['x-delayed-message', 9000, 9000],
    ['x-delayed-message', -9000, undefined],
    ['direct', 9000, undefined],
  ])('of type %s with an x-delay of %i waits %s ms', (type, delay, delayMs) => {
    const exchange = declareExchange('later', type, tableOf({ 'x-delayed-type': 'direct' }));
    const message = publish('invoice', { exchange: 'later', table: tableOf({ 'x-delay': delay }) });
    expect(delayOf(exchange, bind('work', 'later', 'invoice'), message)).toBe(delayMs);
  });
});

describe('a publish to a queue', () => {
  it("waits for the message's expiration or the queue's, whichever is sooner", () => {
    expect([
      delayOf(declare('wait', backToWork), publish('wait', { expiration: '60000' })),
      delayOf(waiting, publish('wait', { expiration: '60000' })),
      delayOf(waiting, publish('wait', { expiration: '8000' })),
    ]).toEqual([60_000, 45_000, 8000]);
  });

  it('adds up the queues through which it expires', () => {
    const first = declare('first', { ...backToWork, 'x-dead-letter-routing-key': 'wait' });
    expect(delayOf(waiting, first, publish('first', { expiration: '1000' }))).toBe(46_000);
  });

  it('is not delayed if that has a consumer', () =>
    expect(delayOf(waiting, consume('wait'), publish('wait', { expiration: '8000' }))).toBeUndefined());

  it('is still delayed after a passive declaration', () =>
    expect(delayOf(waiting, frames.declare('wait', '', true), publish('wait'))).toBe(45_000));
});

describe('a message that its consumer rejects', () => {
  const rejected = (ofQueue: Values, requeues: boolean, returns = 0) =>
    redeliveryAfter(
      client(waiting, declare('slow', { ...backToWork, 'x-message-ttl': 600_000 }), declare('work', ofQueue)),
      broker(deliver('work', 1, { table: tableOf(returns > 0 ? { 'x-delivery-count': returns } : {}) })),
      client(reject(1, requeues)),
    );
  const to = (queue: string): Values => ({ ...backToWork, 'x-dead-letter-routing-key': queue });

  it("goes where its queue's dead letters go", () =>
    expect([rejected(to('wait'), false)?.inMs, rejected(to('parked'), false)]).toEqual([45_000, undefined]));

  it('goes there from a quorum queue once it has been put back as often as that allows', () => {
    const limited = { ...to('wait'), 'x-queue-type': 'quorum', 'x-delivery-limit': 3 };
    expect([rejected(limited, true, 2), rejected(limited, true, 3)?.inMs]).toEqual([undefined, 45_000]);
  });

  it('is dropped by a quorum queue without dead letters after 20 returns, unless it has no limit', () => {
    const dropped = (values: Values) =>
      redeliveryAfter(
        client(declare('work', { 'x-queue-type': 'quorum', ...values })),
        broker(deliver('work', 1, { table: tableOf({ 'x-delivery-count': 20 }) })),
        client(reject(1, true)),
      );
    expect([dropped({}), dropped({ 'x-delivery-limit': -1 })]).toEqual([{ inMs: 0, left: 0 }, undefined]);
  });
});

it('reads a table past its arrays and flags, and as far as it goes if it is cut off', () => {
  const bytes = Buffer.from('\x01aA\0\0\0\x02t\x01\x01bt\x01\x01cl\0\0\0\0\0\0\x01\0\x01dS\0\0\0\x02hi', 'latin1');
  expect(Object.fromEntries(readTable(bytes))).toEqual({ c: 256, d: 'hi' });
  for (let end = 0; end < bytes.length; end += 1) expect(readTable(bytes.subarray(0, end)).has('d')).toBe(false);
});
