import { describe, expect, it } from 'vitest';
import {
  type Conversation,
  contexts,
  type Found,
  itKeepsTheLawsOfReaders,
  readAll,
  readConversation,
} from '../../messages/test-support/conversation.ts';
import { createReader, recognise } from './index.ts';
import * as frames from './test-support/frames.ts';

const { ack, broker, client, consume, deliver, nack, opening, publish, returned, selectConfirms } = frames;
const recorded = (name: string): Conversation => readConversation(new URL(`test-support/${name}.txt`, import.meta.url));
const tours = { amqplib: recorded('amqplib'), pika: recorded('pika') };

const read = (conversation: Conversation, context = contexts()): readonly Found[] =>
  readAll(createReader(context()), conversation).requests;
const only = (command: string, found: readonly Found[]): readonly Found[] =>
  found.filter(({ head }) => head.method === command);
const effects = (...conversation: Conversation): readonly unknown[] =>
  only('publish', read([opening, client(selectConfirms()), ...conversation])).map(({ answer }) => answer?.effect);

/** The frames of two long deliveries in turn, with a heartbeat between them. */
const long = (channel: number): Buffer[] => deliver(`q${'ab'[channel - 1]}`, 1, { channel, body: 'y'.repeat(1100) });
const interleaved = [
  opening,
  client(consume('qa', 1), consume('qb', 2)),
  broker(long(1).flatMap((one, at) => [one, frames.heartbeat, ...long(2).slice(at, at + 1)])),
  client(ack(1, false, 2), ack(1, false, 1)),
];

itKeepsTheLawsOfReaders(createReader, { ...tours, burst: recorded('amqplib-burst'), interleaved });

describe.each(Object.entries(tours))('with %s', (_, tour) => {
  const found = read(tour);

  it('names the work, and says what took effect', () => {
    const work = found.filter(({ head }) => head.purpose !== 'setup');
    const lines = work.map(({ head, answer }) =>
      [head.name, answer?.purpose ?? head.purpose, answer?.effect, answer?.problem].filter(Boolean).join(' | '),
    );
    expect(lines).toEqual([
      'publish orders',
      'publish orders | applied',
      'publish amq.topic order.:id.paid | none | NO_ROUTE',
      'get orders | delivery',
      'get orders | delivery',
      'ack orders | ack',
      'get orders | idle | none',
      'publish orders',
      'commit(publish orders) | applied',
      'publish orders',
      'rollback | none',
      'commit | idle | none',
      'deliver orders | delivery',
      'nack orders | work',
      'deliver orders | delivery',
      'ack orders | ack',
      'publish missing | NOT_FOUND',
    ]);
  });

  it('awaits a response only for publishes that are confirmed', () => {
    expect(only('publish', found).slice(0, 2)).toMatchObject([
      { head: { isOneWay: true, mayWrite: true, durability: 'transient' } },
      { head: { offers: ['fail'], durability: 'persistent', ids: ['event-b'], key: 'orders' } },
    ]);
    expect(found.filter(({ side, head, answer }) => side === 'fromCaller' && !head.isOneWay && !answer)).toEqual([]);
  });

  it('gives each transaction a name of its own', () => {
    const names = found.flatMap(({ head }) => head.transaction ?? []);
    expect(names).toEqual(['1.1', '1.1', '1.2', '1.2']);
  });

  it('lists a message alike in its deliveries and acks', () => {
    const [a, b] = only('get', found).map(({ answer }) => answer?.messages?.[0]);
    const [c, again] = only('deliver', found).map(({ head }) => head.messages?.[0]);
    expect(only('ack', found).map(({ head }) => head.messages)).toEqual([[a, b], [c]]);
    expect(again).toBe(c);
    expect(new Set([a, b, c]).size).toBe(3);
  });

  it('records no login', () => expect(JSON.stringify(found)).not.toContain('guest'));
});

describe('a confirm', () => {
  const three = client(publish('a'), publish('b'), publish('c'));

  it('with `multiple` answers all publishes up to its tag', () => {
    expect(effects(three, broker(ack(2, true)))).toEqual(['applied', 'applied', undefined]);
    expect(effects(three, broker(ack(2)))).toEqual([undefined, 'applied', undefined]);
    expect(effects(three, broker(ack(0, true)))).toEqual(['applied', 'applied', 'applied']);
  });

  it('that is a nack leaves the effect open', () =>
    expect(effects(three, broker(ack(2), nack(3, 1)))).toEqual(['unknown', 'applied', 'unknown']));

  it('counts the publishes of its own channel since `confirm.select`', () => {
    const before = client(publish('a', { channel: 2 }), selectConfirms(2), publish('b'), publish('c', { channel: 2 }));
    expect(effects(before, broker(ack(1, false, 2)))).toEqual([undefined, undefined, 'applied']);
  });

  it('promises nothing for publishes of which one was returned', () => {
    const [a, b] = [publish('a', { isMandatory: true }), publish('b', { isMandatory: true })];
    const answers = broker(returned('a'), returned('b'), ack(4, true));
    expect(effects(client(a, a, publish('a'), b), answers)).toEqual(['unknown', 'unknown', 'applied', 'none']);
  });

  it('is not awaited on a channel that the broker has closed, and counts anew when it is opened again', () => {
    const found = read([
      opening,
      client(selectConfirms(), publish('a')),
      broker(frames.closeChannel(403, "ACCESS_REFUSED - for user 'shop'")),
      client(publish('b'), frames.openChannel, selectConfirms(), publish('c')),
      broker(ack(1)),
    ]);
    expect(only('publish', found).map(({ head, answer }) => head.isOneWay ?? answer)).toEqual([
      { status: 403, problem: 'ACCESS_REFUSED' },
      true,
      { status: 200, effect: 'applied' },
    ]);
  });
});

it('a commit promises nothing if the broker returned a message of its transaction', () => {
  const found = read([
    opening,
    client(frames.selectTransactions, publish('a', { isMandatory: true }), frames.commit),
    broker(frames.transactionsSelected, returned('a'), frames.committed),
  ]);
  expect(only('commit', found)).toMatchObject([{ answer: { effect: 'unknown' } }]);
});

it('a commit of nothing is no read, whose lost response would prove a fault', () => {
  const found = read([
    opening,
    client(frames.selectTransactions, frames.commit),
    broker(frames.transactionsSelected, frames.committed),
  ]);
  expect(only('commit', found)).toMatchObject([
    { head: { purpose: 'idle', mayWrite: true }, answer: { effect: 'none' } },
  ]);
});

describe('a message', () => {
  const messagesOf = (found: readonly Found[]) => only('deliver', found).map(({ head }) => head.messages);
  const delivered = (...deliveries: readonly Buffer[][]) => [opening, client(consume('q')), broker(...deliveries)];

  it('is known again on another connection, whatever its tag and headers', () => {
    const run = contexts();
    const [, first] = messagesOf(read(delivered(deliver('q', 1, { body: 'a' }), deliver('q', 2, { body: 'b' })), run));
    const again = deliver('q', 1, { body: 'b', isRedelivered: true, table: '\x10x-delivery-countb\x01' });
    expect(messagesOf(read(delivered(again), run))).toEqual([first]);
  });

  it('is not taken for an earlier one with the same bytes, unless it is redelivered', () => {
    const equals = [deliver('q', 1), deliver('q', 2), deliver('q', 3, { isRedelivered: true })];
    const [first = [], second = [], again] = messagesOf(read(delivered(...equals)));
    expect(second).not.toEqual(first);
    expect(again).toEqual([...second, ...first]);
  });

  it('is put together from the frames of its own channel', () => {
    const found = read(interleaved);
    const [a, b] = messagesOf(read([opening, client(consume('qa', 1), consume('qb', 2)), broker(long(1), long(2))]));
    expect(only('ack', found).map(({ head }) => [head.name, head.messages])).toEqual([
      ['ack qb', b],
      ['ack qa', a],
    ]);
    expect(only('heartbeat', found)[0]?.head.purpose).toBe('idle');
  });

  it('streams through once its beginning has arrived', () => {
    const all = broker(deliver('q', 1, { body: 'y'.repeat(9000) })).bytes;
    const begun = [opening, client(consume('q')), broker(all.subarray(0, 5000))];
    const reading = readAll(createReader(contexts()()), begun);
    expect(reading.keptBytesMax).toBe(0);
    expect(messagesOf(reading.requests)).toEqual(messagesOf(read(delivered([all]))));
  });

  it('counts as acknowledged only if it is not put back', () => {
    const settled = client(frames.reject(1, true), frames.reject(1, false), nack(1, 2), nack(1, 1));
    expect(read([opening, settled]).map(({ head }) => head.purpose)).toEqual(['work', 'ack', 'work', 'ack']);
  });

  it('whose header never comes holds up little of other channels', () => {
    const others = Array.from({ length: 40 }, () => client(publish('b', { channel: 2, body: 'y'.repeat(30_000) })));
    const reading = readAll(createReader(contexts()()), [opening, client(publish('a').slice(0, 1)), ...others]);
    expect(reading.keptBytesMax).toBeLessThan(300_000);
    expect(reading.requests).toHaveLength(41);
  });
});

it('leaves the names that the broker makes up out of the names of requests', () => {
  const found = read([
    opening,
    client(publish('amq.gen-JzTYqwBRgKOHjmUJjwLg'), publish('amq.rabbitmq.reply-to.gA.b==')),
  ]);
  expect(found.map(({ head }) => head.name)).toEqual(['publish amq.gen-:id', 'publish amq.rabbitmq.reply-to.:id']);
});

it('stops reading a connection that would take unbounded memory', () => {
  const thousand = client(...Array.from({ length: 1000 }, () => publish('a', { body: '' })));
  const reader = createReader(contexts()());
  reader.fromCaller(Buffer.concat([opening.bytes, selectConfirms()]));
  let thousands = 0;
  while (thousands < 300 && reader.fromCaller(thousand.bytes)?.at(-1)?.isOpaque === undefined) thousands += 1;
  expect(thousands).toBe(200);
});

it('recognises AMQP 0-9-1, and passes AMQP 1.0 unread', () => {
  const of = (text: string) => recognise({ fromCaller: Buffer.from(text), fromCallee: Buffer.alloc(0) });
  const newer = 'AMQP\x00\x01\x00\x00';
  expect(['', 'AMQP', 'AMQP\x00\x00\x09\x01', newer, 'GET'].map(of)).toEqual([
    undefined,
    undefined,
    true,
    false,
    false,
  ]);
  expect(readAll(createReader(contexts()()), [client(Buffer.from(newer))]).isOpaque).toBe(true);
});

describe('a queue that delays messages', () => {
  const [life, deadLetters] = ['\x0dx-message-ttlI\x00\x00\x13\x88', '\x16x-dead-letter-exchangeS\x00\x00\x00\x00'];
  const delaysAfter = (table: string): readonly unknown[] =>
    read([
      opening,
      client(frames.declare('retry', table), consume('orders')),
      broker(deliver('orders', 1), deliver('orders', 2)),
      client(frames.reject(1, false), ack(2), publish('retry'), publish('orders')),
    ])
      .slice(-4)
      .map(({ head }) => head.redelivery?.inMs);

  it('may bring back what is rejected, or published to it', () => {
    expect(delaysAfter(life + deadLetters)).toEqual([5000, undefined, 5000, undefined]);
  });

  it('brings nothing back without a dead letter exchange', () => {
    expect(delaysAfter(life)).toEqual([undefined, undefined, undefined, undefined]);
  });

  it('gives a message that it has brought back the name that it had', () => {
    const again = deliver('orders', 2, { table: '\x07x-deathA' });
    const found = read([opening, client(consume('orders')), broker(deliver('orders', 1), again)]);
    const [first, second] = only('deliver', found).map(({ head }) => head.messages);
    expect([first?.length, second]).toEqual([1, first]);
  });

  it('does so if the way back has changed its routing key, beside an equal body under another key', () => {
    const table = frames.deaths(['orders.wait', 'orders.wait'], ['orders', 'created']);
    const sent = [deliver('orders', 1, { key: 'created' }), deliver('orders', 2, { key: 'paid' })];
    const found = read([opening, client(consume('orders')), broker(...sent, deliver('orders', 3, { table }))]);
    const [created, paid, again] = only('deliver', found).map(({ head }) => head.messages);
    expect(again).toEqual(created);
    expect(again).not.toEqual(paid);
  });
});
