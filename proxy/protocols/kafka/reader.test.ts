import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import {
  type Conversation,
  contexts,
  type Found,
  itKeepsTheLawsOfReaders,
  readAll,
  readConversation,
} from '../../messages/test-support/conversation.ts';
import { recognise } from './index.ts';
import { KafkaReader } from './reader.ts';
import { Keys } from './records.ts';

const recorded = (name: string): Conversation => readConversation(new URL(`test-support/${name}.txt`, import.meta.url));
const conversations = Object.fromEntries(
  ['kafkajs', 'librdkafka', 'java']
    .flatMap((client) => ['producer', 'transactions', 'group', 'fetch'].map((part) => `${client}-${part}`))
    .filter((name) => name !== 'java-producer')
    .map((name) => [name, recorded(name)]),
);

/** Reads connections of one run, one after the other. */
function read(...connections: readonly (string | Conversation)[]): readonly Found[] {
  const next = contexts();
  return connections.flatMap(
    (one) => readAll(new KafkaReader(next()), typeof one === 'string' ? recorded(one) : one).requests,
  );
}
const only = (method: RegExp, found: readonly Found[]): readonly Found[] =>
  found.filter(({ head }) => method.test(head.method));
const lineOf = ({ head, answer }: Found): string =>
  [answer?.name ?? head.name, head.key, head.durability, answer?.effect, answer?.problem].filter(Boolean).join(' | ');

const keys = { produce: 0, fetch: 1, offsetCommit: 8, saslHandshake: 17 } as const;
const indexOf = (conversation: Conversation, key: number): number =>
  conversation.findIndex(({ side, bytes }) => side === 'fromCaller' && bytes.readInt16BE(4) === key);

/** The first request with this key and its response, after `change`. */
function changed(name: string, key: number, change: (request: Buffer, response: Buffer) => void = () => undefined) {
  const conversation = recorded(name);
  const [request, ...later] = conversation.slice(indexOf(conversation, key));
  if (request === undefined) throw new Error(`${name} lacks the request`);
  const heard = Buffer.concat(later.filter(({ side }) => side === 'fromCallee').map(({ bytes }) => bytes));
  const response = { side: 'fromCallee', bytes: heard.subarray(0, 4 + heard.readInt32BE(0)) } as const;
  change(request.bytes, response.bytes);
  return [request, response] as const;
}
/** Where the code of the first partition is, in a response to Produce 7. */
const errorCodeAt = (response: Buffer): number => response.indexOf('orders') + 14;

itKeepsTheLawsOfReaders((context) => new KafkaReader(context), conversations);

describe('Produce', () => {
  it('has its topic, key, acks and offset, also with gzip', () => {
    const found = only(/Produce/, read('kafkajs-producer'));
    expect(found.map(lineOf)).toEqual([
      'Produce orders | order-1 | acks=all | applied',
      'Produce orders | order-2 | acks=1 | applied',
      'Produce orders | order-3 | acks=0',
    ]);
    expect(found.map(({ head, answer }) => [head.isOneWay, head.offers, head.idempotencyKey, answer?.ids])).toEqual([
      [undefined, ['fail'], undefined, ['orders/0@0']],
      [undefined, ['fail'], undefined, ['orders/0@1']],
      [true, undefined, undefined, undefined],
    ]);
  });

  it.each([
    [19, 'none'],
    [20, 'unknown'],
    [6, 'unknown'],
    [7, 'unknown'],
  ])('with the error %d has the effect %s', (code, effect) => {
    const failed = changed('kafkajs-producer', keys.produce, (_, response) =>
      response.writeInt16BE(code, errorCodeAt(response)),
    );
    expect(read(failed)[0]?.answer).toEqual({ status: 500, problem: String(code), effect, ids: [] });
  });

  it('is pending in a transaction, until its end', () => {
    const found = only(/^Produce|EndTxn/, read('kafkajs-transactions'));
    expect(found.map((one) => [lineOf(one), one.head.transaction, one.head.idempotencyKey])).toEqual([
      ['Produce orders | order-commit | acks=all | pending', '2:0:1', '2:0:orders/0:0'],
      ['EndTxn(Produce orders) | applied', '2:0:1', undefined],
      ['Produce orders | order-abort | acks=all | pending', '2:0:2', '2:0:orders/0:1'],
      ['EndTxn abort', '2:0:2', undefined],
    ]);
  });

  it('makes the commit on another connection an effect, which is unknown without it', () => {
    const commitOf = (...names: readonly string[]): string | undefined => only(/EndTxn/, read(...names)).map(lineOf)[0];
    expect(commitOf('librdkafka-producer', 'librdkafka-transactions')).toBe('EndTxn(Produce paid) | applied');
    expect(commitOf('librdkafka-transactions')).toBe('EndTxn | unknown');
  });

  it('is read with the ids of topics, and with a compression that hides the keys', () => {
    expect(only(/^Produce$|^Txn|EndTxn/, read('java-transactions')).map(lineOf)).toEqual([
      'Produce shipped | acks=all | pending',
      'EndTxn(Produce shipped) | applied',
      'Produce invoices | acks=all | pending',
      'TxnOffsetCommit shipped-billing | pending',
      'EndTxn(Produce invoices, TxnOffsetCommit shipped-billing) | applied',
    ]);
  });

  it('in an unknown version is known by its name alone', () => {
    const [found] = read(changed('kafkajs-producer', keys.produce, (request) => request.writeInt16BE(30, 6)));
    expect(found?.head).toEqual({
      method: 'Produce',
      name: 'Produce',
      path: '',
      headers: {},
      purpose: 'work',
      mayWrite: true,
    });
    expect(found?.answer).toEqual({ status: 200 });
  });

  it('times out after its records were appended', () => {
    const [request, response] = changed('kafkajs-producer', keys.produce);
    const reader = new KafkaReader(contexts()());
    const rewriting = reader.rewrite(reader.fromCaller(request.bytes)[0]?.id ?? 0, 'fail', request.bytes);
    const timedOut = Buffer.from(response.bytes);
    timedOut.writeInt16BE(7, errorCodeAt(timedOut));
    expect(rewriting?.request).toEqual(request.bytes);
    expect(rewriting?.response?.(response.bytes, { status: 200, effect: 'applied' })).toEqual({
      bytes: timedOut,
      answer: { status: 500, problem: '7', effect: 'applied' },
    });
  });
});

describe('a consumer', () => {
  const delivered = (...connections: readonly (string | Conversation)[]): readonly string[] =>
    only(/^Fetch/, read(...connections)).flatMap(({ answer }) => answer?.messages ?? []);

  it.each([
    ['kafkajs', 'orders', 3],
    ['librdkafka', 'paid', 0],
  ])('of %s acknowledges a message under the name of its delivery', (client, topic, offset) => {
    const nameOf = (one: number): string => `${topic}-billing ${topic}/0@${one}`;
    const [commit, fetch] = only(/^Fetch|Commit/, read(`${client}-group`, `${client}-fetch`));
    expect(commit?.head).toMatchObject({ purpose: 'ack', messages: [nameOf(offset)], offers: ['redeliver'] });
    expect(commit && lineOf(commit)).toBe(`OffsetCommit ${topic}-billing | applied`);
    // The markers of the two transactions have the offsets 4 and 6.
    expect(fetch?.answer).toMatchObject({
      name: `Fetch ${topic}`,
      purpose: 'delivery',
      messages: [0, 1, 2, 3, 5].map(nameOf),
    });
    expect(fetch?.answer?.ids).toEqual([
      `${topic}/0@0`,
      'order-1',
      'order-2',
      'order-3',
      'order-commit',
      'order-abort',
    ]);
  });

  it('acknowledges all messages since the first delivery', () => {
    const group = recorded('kafkajs-group');
    const at = indexOf(group, keys.offsetCommit);
    const [commit] = only(/Commit/, read(group.slice(0, at), 'kafkajs-fetch', group.slice(at)));
    expect(commit?.head.messages).toEqual([0, 1, 2, 3].map((offset) => `orders-billing orders/0@${offset}`));
  });

  it('is not delivered the records before the offset that it asked for', () => {
    const later = changed('kafkajs-fetch', keys.fetch, (request) =>
      request.writeInt32BE(3, request.indexOf('orders') + 22),
    );
    expect(delivered('kafkajs-group', later)).toEqual(['orders-billing orders/0@3', 'orders-billing orders/0@5']);
  });

  it('is not delivered the beginning of a batch either', () => {
    const conversation = recorded('java-fetch');
    const { bytes = Buffer.alloc(0) } = conversation[indexOf(conversation, keys.fetch)] ?? {};
    // The last byte of the offset, behind the header, the limits, the topic's id, the partition and its epoch.
    bytes[bytes.indexOf('shop') + 59] = 1;
    expect(delivered(conversation)).toEqual(['? shipped/0@1']);
  });

  it('has no group if its client reads the topic for two', () => {
    const other = recorded('kafkajs-group').map(({ side, bytes }) => ({
      side,
      bytes: Buffer.from(bytes.toString('latin1').replaceAll('billing', 'mailing'), 'latin1'),
    }));
    expect(delivered('kafkajs-group', other, 'kafkajs-fetch')[0]).toBe('? orders/0@0');
  });

  it('is idle when it fetches nothing, or commits the same again', () => {
    const found = only(/^Fetch|Commit/, read('java-group', 'java-fetch'));
    expect(found.map(({ head, answer }) => `${head.name}: ${answer?.purpose ?? head.purpose}`)).toEqual([
      'OffsetCommit shipped-billing: ack',
      'OffsetCommit shipped-billing: idle',
      'Fetch shipped: delivery',
      'Fetch shipped: idle',
      // This one lists no topic, because no offset has changed. The last one ends the session.
      'Fetch shipped: idle',
      'Fetch: idle',
    ]);
    // If it were taken for a read, its lost response would prove a fault.
    expect(found[1]).toMatchObject({ head: { mayWrite: true }, answer: { effect: 'none' } });
  });

  it('is no broker that replicates', () => {
    const replicating = changed('kafkajs-fetch', keys.fetch, (request) =>
      request.writeInt32BE(2, request.indexOf('shop') + 4),
    );
    expect(read(replicating)[0]?.answer).toEqual({ status: 200, name: 'Fetch orders' });
  });

  it.each([
    ['kafkajs-group', 'LeaveGroup'],
    ['java-group', 'ConsumerGroupHeartbeat'],
  ])('in %s leaves with %s before a commit that is to have no effect, and gets one response', (name, leave) => {
    const [commit, response] = changed(name, keys.offsetCommit);
    const reader = new KafkaReader(contexts()());
    readAll(reader, recorded(name).slice(0, indexOf(recorded(name), keys.offsetCommit)));
    const id = reader.fromCaller(commit.bytes)[0]?.id ?? 0;
    const rewriting = reader.rewrite(id, 'redeliver', commit.bytes);
    const sent = read([{ side: 'fromCaller', bytes: rewriting?.request ?? Buffer.alloc(0) }]);
    expect(sent.map(({ head }) => head.method)).toEqual([leave, 'OffsetCommit']);
    const both = Buffer.concat([Buffer.of(0, 0, 0, 6), commit.bytes.subarray(8, 12), Buffer.of(0, 0), response.bytes]);
    expect(reader.fromCallee(both).map((part) => [part.id, part.isLast])).toEqual([
      [id, undefined],
      [id, true],
    ]);
    expect(rewriting?.response?.(both, { status: 200 }).bytes).toEqual(response.bytes);
  });
});

it('records nothing of a login, and reads no further after the handshake without headers', () => {
  const found = read('kafkajs-producer', 'librdkafka-group');
  expect(only(/SaslAuthenticate/, found).map(({ head }) => head.purpose)).toEqual(['setup', 'setup']);
  expect(JSON.stringify(found)).not.toMatch(/shop-user|shop-secret/);
  const old = changed('kafkajs-producer', keys.saslHandshake, (request) => request.writeInt16BE(0, 6));
  expect(readAll(new KafkaReader(contexts()()), old).isOpaque).toBe(true);
});

it('unpacks only so much of gzip, and shows binary keys as digits', () => {
  const keysIn = (padding: number): readonly string[] => {
    const record = Buffer.concat([Buffer.of(16, 0, 0, 0, 4, 0, 42, 1, 0), Buffer.alloc(padding)]);
    const found = new Keys();
    const numbers = { firstOffset: 0, lastOffset: 0, producerId: -1, producerEpoch: -1, sequence: -1 };
    found.add({ ...numbers, count: 1, compression: 1, bytes: gzipSync(record) });
    return found.all;
  };
  expect([keysIn(0), keysIn(2_000_000)]).toEqual([['002a'], []]);
});

it('recognises the first request of a client before it is complete, and nothing else', () => {
  const says = (fromCaller: Buffer): boolean | undefined => recognise({ fromCaller, fromCallee: Buffer.alloc(0) });
  for (const [first] of Object.values(conversations))
    expect([0, 13, 18].map((count) => says(first?.bytes.subarray(0, count) ?? Buffer.of(1)))).toEqual([
      undefined,
      undefined,
      true,
    ]);
  const others = [
    'GET /',
    '*1\r\n',
    '\0\0\0\x08\x04\xd2\x16\x2f',
    '\0\0\0\x29\0\x03\0\0user\0postgres',
    '\0\0\0\x20'.padEnd(20, '\0'),
  ];
  expect(others.map((text) => says(Buffer.from(text, 'latin1')))).toEqual(others.map(() => false));
  expect(recognise({ fromCaller: Buffer.alloc(0), fromCallee: Buffer.from('INFO {') })).toBe(false);
});
