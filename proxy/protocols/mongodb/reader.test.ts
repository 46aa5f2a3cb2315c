import { BSON } from 'mongodb';
import { describe, expect, it } from 'vitest';
import {
  type Conversation,
  contexts,
  type Found,
  itKeepsTheLawsOfReaders,
  readAll,
  readConversation,
} from '../../messages/test-support/conversation.ts';
import { int32 } from './bson.ts';
import { recognise } from './index.ts';
import { MongoReader } from './reader.ts';

const recorded = (name: string): Conversation => readConversation(new URL(`test-support/${name}.txt`, import.meta.url));
const conversations = Object.fromEntries(
  ['node', 'pymongo', 'pymongo-rare', 'pymongo-monitor', 'pymongo-zlib'].map((name) => [name, recorded(name)]),
);
const read = (conversation: Conversation, context = contexts()()): readonly Found[] =>
  readAll(new MongoReader(context), conversation).requests;
const lineOf = ({ head, answer }: Found): string =>
  [head.name, head.key, head.durability, answer?.effect, answer?.problem].filter(Boolean).join(' | ');
const work = (found: readonly Found[]): readonly Found[] =>
  found.filter(({ head, answer }) => (answer?.purpose ?? head.purpose) === 'work');

function message(requestId: number, responseTo: number, body: object): Buffer {
  const document = BSON.serialize(body);
  return Buffer.concat([...[21 + document.length, requestId, responseTo, 2013, 0].map(int32), Buffer.of(0), document]);
}
const talk = (...pairs: readonly (readonly [request: object, reply: object])[]): Conversation =>
  pairs.flatMap(([request, reply], index) => [
    { side: 'fromCaller', bytes: message(index + 1, 0, request) },
    { side: 'fromCallee', bytes: message(900, index + 1, reply) },
  ]);
const session = { lsid: { id: new BSON.UUID() }, txnNumber: BSON.Long.ONE };
const inTransaction = { ...session, autocommit: false };
const insert = { insert: 'orders', documents: [{ _id: 'a' }] };
const commit = { commitTransaction: 1, ...inTransaction };

itKeepsTheLawsOfReaders((context) => new MongoReader(context), conversations);

describe.each(['node', 'pymongo'])('in the conversation of %s', (name) => {
  const found = work(read(recorded(name)));

  it('names the commands, and takes their effects from the replies', () => {
    expect(found.map(lineOf)).toEqual([
      'insert orders | order-1 | w=majority | applied',
      'insert orders | order-1 | none | 11000',
      'insert orders | applied | 11000',
      'update orders | order-1 | applied',
      'update orders | order-9 | none',
      'update orders | order-2 | w=2 | unknown | 100',
      'findAndModify orders | order-2 | applied',
      'find orders | order-1',
      'insert orders | order-3 | pending',
      'insert outbox | event-3 | pending',
      'commitTransaction(insert orders, insert outbox) | applied',
      'delete outbox | event-9 | w=0',
    ]);
    expect(found[2]?.head.ids).toEqual(['order-2', 'order-1']);
    expect(found.filter(({ head }) => head.isOneWay).map(({ head }) => [head.method, head.offers])).toEqual([
      ['delete', undefined],
    ]);
  });

  it('tells a write that may be sent again from a statement of a transaction', () => {
    const keys = found.slice(0, 7).map(({ head }) => head.idempotencyKey);
    expect(new Set(keys).size).toBe(7);
    const id = found[8]?.head.transaction;
    expect(id).toMatch(/^[0-9a-f]{32}:8$/);
    expect(found.slice(8, 11).map(({ head }) => [head.transaction, head.idempotencyKey])).toEqual([
      [id, undefined],
      [id, undefined],
      [id, id],
    ]);
  });
});

it('understands rarer commands, and records nothing of a user', () => {
  const found = read(recorded('pymongo-rare'));
  expect(work(found).map(lineOf)).toEqual([
    'createUser | unknown',
    'find system.users',
    'bulkWrite orders, stock | applied',
    'bulkWrite orders | 7 | none | 11000',
    expect.stringMatching(/^insert orders \| [0-9a-f]{24} \| applied$/),
    // The server counts nothing, although the first document has changed.
    'update orders | unknown | 11000',
    'aggregate orders | unknown',
    'find orders',
    'commitTransaction | none',
    'aggregate orders',
  ]);
  expect(found.find(({ head }) => head.name === 'getMore orders')?.answer?.purpose).toBe('idle');
  expect(JSON.stringify(found)).not.toMatch(/shop-user|shop-secret/);
});

it('takes further replies to one hello for idle messages of the server', () => {
  expect(read(recorded('pymongo-monitor')).map(({ side, head }) => `${side} ${head.name} ${head.purpose}`)).toEqual([
    'fromCaller ismaster idle',
    'fromCaller hello idle',
    ...Array.from({ length: 3 }, () => 'fromCallee hello idle'),
  ]);
});

it('says that a connection is compressed', () => {
  const reader = new MongoReader(contexts()());
  const parts = recorded('pymongo-zlib')
    .slice(0, 3)
    .flatMap(({ side, bytes }) => reader[side](bytes));
  expect(parts.at(-1)).toMatchObject({ isOpaque: true, dark: 'compression' });
});

it('gives statements one shape if they differ only in values, or in the order of fields', () => {
  const filters = [
    ...[{ a: 1 }, { a: 'x' }, { b: 1 }, { a: { $in: [1] } }, { a: { $in: [1, 2] } }],
    ...[
      { a: 1, b: { c: 1, d: 1 } },
      { b: { d: 1, c: 1 }, a: 1 },
    ],
  ];
  const shapes = read(talk(...filters.map((filter) => [{ find: 'orders', filter }, { ok: 1 }] as const))).map(
    ({ head }) => head.shape,
  );
  expect(shapes.map((shape) => shapes.indexOf(shape))).toEqual([0, 0, 2, 3, 3, 5, 5]);
});

it.each([
  [{ ok: 0, code: 10_107 }, 'unknown'],
  [{ ok: 0, code: 10_107, errorLabels: ['RetryableWriteError', 'NoWritesPerformed'] }, 'none'],
  [{ ok: 0, code: 13 }, 'none'],
  [{ ok: 1, n: 0, writeErrors: [{ code: 6 }] }, 'unknown'],
  [{ ok: 1 }, 'unknown'],
])('after the reply %j, the effect of an insert is %s', (reply, effect) => {
  expect(read(talk([insert, reply]))[0]?.answer?.effect).toBe(effect);
});

it('follows a transaction across connections', () => {
  const next = contexts();
  read(
    talk([
      { ...insert, ...inTransaction, startTransaction: true },
      { n: 1, ok: 1 },
    ]),
    next(),
  );
  expect(read(talk([commit, { ok: 1 }]), next()).map(lineOf)).toEqual(['commitTransaction(insert orders) | applied']);
});

it('claims no effect for a write whose session stands behind more bytes than it reads, nor for the commit', () => {
  const large = { insert: 'orders', documents: [{ _id: 'a', text: 'x'.repeat(1_100_000) }], ...inTransaction };
  const begin = { find: 'orders', ...inTransaction, startTransaction: true };
  expect(read(talk([begin, { ok: 1 }], [large, { n: 1, ok: 1 }], [commit, { ok: 1 }])).map(lineOf)).toEqual([
    'find orders',
    'insert orders | unknown',
    'commitTransaction | unknown',
  ]);
});

it.each([
  [insert, 'ping', undefined],
  [{ ...insert, ...session }, 'ping', ['RetryableWriteError']],
  [{ ...insert, ...inTransaction }, 'abortTransaction', ['TransientTransactionError']],
  [commit, 'ping', ['RetryableWriteError']],
])('fails %j as a primary that has stepped down', (command, substitute, errorLabels) => {
  const reader = new MongoReader(contexts()());
  const topologyVersion = { counter: 6 };
  readAll(reader, talk([{ hello: 1 }, { topologyVersion, ok: 1 }]));
  const request = message(7, 0, command);
  const [{ id = 0 } = {}] = reader.fromCaller(request);
  const rewriting = reader.rewrite(id, 'fail', request);
  const sent = BSON.deserialize(rewriting?.request.subarray(21) ?? Buffer.alloc(0));
  expect(rewriting?.request).toEqual(message(7, 0, { ...sent, ...('txnNumber' in sent ? session : {}) }));
  expect(Object.keys(sent)[0]).toBe(substitute);
  const error = { ok: 0, errmsg: 'not primary', code: 10_107, codeName: 'NotWritablePrimary' };
  expect(rewriting?.response?.(message(8, 7, { ok: 1 }), { status: 200 })).toEqual({
    bytes: message(8, 7, { topologyVersion, ...(errorLabels && { errorLabels }), ...error }),
    answer: { status: 500, problem: '10107', effect: 'none' },
  });
});

it('recognises a hello by its header, and nothing else', () => {
  const says = (fromCaller: Buffer): boolean | undefined => recognise({ fromCaller, fromCallee: Buffer.alloc(0) });
  for (const [first] of Object.values(conversations))
    expect([0, 15, 16].map((count) => says(first?.bytes.subarray(0, count) ?? Buffer.of(1)))).toEqual([
      undefined,
      undefined,
      true,
    ]);
  const others = ['GET /', '*1\r\n$4', '\0\0\0\x08\x04\xd2\x16\x2f', '\0\0\0\x0e\0\x12\0\x02\0\0\0\0\0\x04shop'];
  expect(others.map((text) => says(Buffer.from(text, 'latin1')))).toEqual(others.map(() => false));
  expect(recognise({ fromCaller: Buffer.alloc(0), fromCallee: Buffer.from('INFO {') })).toBe(false);
});
