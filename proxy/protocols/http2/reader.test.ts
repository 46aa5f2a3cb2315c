/** The reader alone, with bytes that real clients and servers have sent. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
  sensitiveHeaders,
} from 'node:http2';
import { describe, expect, test } from 'vitest';
import { createRandom, type Random } from '../../../harness/workloads/generator/random.ts';
import type { Part } from '../../messages/index.ts';
import { readHttp2 } from './reader.ts';
import { type Chunk, recordTalk } from './test-support/recorded-talk.ts';

/** Gives the reader the bytes in pieces, as long as `pieceBytes` says, and returns the parts of each side. */
function replay(chunks: readonly Chunk[], pieceBytes: () => number): Record<Chunk['from'], Part[]> {
  const reader = readHttp2();
  const parts: Record<Chunk['from'], Part[]> = { caller: [], callee: [] };
  for (const { from, bytes } of chunks) {
    for (let at = 0, end = 0; at < bytes.length; at = end) {
      end = at + pieceBytes();
      const piece = bytes.subarray(at, end);
      parts[from].push(...((from === 'caller' ? reader.fromCaller(piece) : reader.fromCallee(piece)) ?? []));
    }
  }
  const rest = reader.rest();
  for (const from of ['caller', 'callee'] as const) {
    const sent = Buffer.concat(chunks.flatMap((chunk) => (chunk.from === from ? [chunk.bytes] : [])));
    const passed = Buffer.concat([
      ...parts[from].map(({ bytes }) => bytes),
      from === 'caller' ? rest.fromCaller : rest.fromCallee,
    ]);
    expect(passed.equals(sent)).toBe(true);
  }
  return parts;
}

async function request(session: ClientHttp2Session, headers: OutgoingHttpHeaders, body = ''): Promise<void> {
  const stream = session.request(headers);
  stream.end(body);
  stream.resume();
  await once(stream, 'close');
}

const letters = 'abcdefghijklmnopqrstuvwxyz0123456789-_';
const characters = String.fromCharCode(
  ...Array.from({ length: 224 }, (_, index) => index + 32).filter((code) => code !== 127),
);

function text(random: Random, from: string, length: number): string {
  return Array.from({ length }, () => from[random.int(0, from.length - 1)]).join('');
}

/** Some names and values come again, so that they are in the tables. */
function randomHeaders(random: Random): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {};
  for (let count = random.int(0, 8); count > 0; count -= 1) {
    const name = random.chance(0.7) ? `x-${random.int(0, 30)}` : `x${text(random, letters, random.int(1, 20))}`;
    const value = random.chance(0.5) ? `value ${random.int(0, 9)}` : `.${text(random, characters, random.int(0, 60))}.`;
    headers[name] = random.chance(0.1) ? [value, 'again'] : value;
  }
  if (random.chance(0.1)) headers['x-large'] = text(random, letters, 20).repeat(1000);
  return { ...headers, [sensitiveHeaders]: Object.keys(headers).filter(() => random.chance(0.1)) };
}

describe('headers of random requests and responses', () => {
  test.each([
    ['with tables of the usual size', {}],
    ['without tables', { settings: { headerTableSize: 0 } }],
    ['with small tables', { settings: { headerTableSize: 200 } }],
    [
      'with large tables and padding',
      { settings: { headerTableSize: 65_536 }, paddingStrategy: constants.PADDING_STRATEGY_MAX },
    ],
  ])('are those that the server got and sent, %s', async (title, options) => {
    const random = createRandom(1, title);
    const received: { readonly id: number; readonly headers: IncomingHttpHeaders }[] = [];
    const answers = new Map<number, object>();
    const chunks = await recordTalk(
      (server) =>
        server.on('stream', (stream: ServerHttp2Stream, headers) => {
          const id = stream.id ?? 0;
          received.push({ id, headers });
          const code = random.int(1, 16);
          answers.set(id, { problem: `grpc ${code}` });
          stream.respond(
            { ...randomHeaders(random), ':status': random.pick([200, 201, 302, 404, 418, 500, 599]) },
            { waitForTrailers: true },
          );
          stream.on('wantTrailers', () =>
            stream.sendTrailers({ ...randomHeaders(random), 'grpc-status': String(code) }),
          );
          stream.end('done');
        }),
      async (session) => {
        for (let round = 0; round < 25; round += 1) {
          const requests = Array.from({ length: 20 }, () => ({
            ...randomHeaders(random),
            ':method': 'POST',
            ':path': `/${random.int(0, 99)}`,
          }));
          await Promise.all(requests.map((headers) => request(session, headers, 'work')));
        }
      },
      { server: options, client: options },
    );
    expect(received).toHaveLength(500);

    const parts = replay(chunks, () => random.int(1, 5000));
    const requests = parts.caller.flatMap(({ id, request }) => (request === undefined ? [] : [{ id, ...request }]));
    expect(requests).toMatchObject(
      received.map(({ id, headers }) => ({
        id,
        method: headers[':method'],
        path: headers[':path'],
        headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !name.startsWith(':'))),
      })),
    );
    const ends = parts.callee.flatMap(({ id, answer }) =>
      id === undefined || answer === undefined ? [] : [[id, answer] as const],
    );
    expect(ends).toHaveLength(500);
    for (const [id, answer] of ends) expect(answer).toMatchObject(answers.get(id) ?? {});
  });
});

/** The frame in bytes. */
function frame(type: number, flags: number, stream: number, payload: Buffer | string = ''): Buffer {
  const content = Buffer.from(payload);
  const head = Buffer.alloc(9);
  head.writeUIntBE(content.length, 0, 3);
  head.writeUInt8(type, 3);
  head.writeUInt8(flags, 4);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, content]);
}

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const settings = frame(4, 0, 0);
const endOfHeaders = 0x4;
const endOfStream = 0x1;
/** GET / with and without more to come. */
const get = (stream: number, flags = endOfStream): Buffer =>
  frame(1, endOfHeaders | flags, stream, Buffer.from('828684', 'hex'));
const status200 = Buffer.from('88', 'hex');

/** What the parts mean, without their bytes. */
const meanings = (parts: readonly Part[] | undefined): readonly object[] =>
  (parts ?? []).map(({ bytes: _, ...meaning }) => meaning);

/** A reader that knows a request on stream 1. */
function afterRequest(flags?: number) {
  const reader = readHttp2();
  reader.fromCaller(Buffer.concat([preface, settings, get(1, flags)]));
  reader.fromCallee(settings);
  return reader;
}

describe('a request', () => {
  test('may end after its headers, after data, or with trailers', () => {
    const reader = readHttp2();
    const request = { method: 'GET', path: '/', headers: {} };
    expect(meanings(reader.fromCaller(Buffer.concat([preface, settings, get(1), get(3, 0), get(5, 0)])))).toMatchObject(
      [{}, { id: 1, request, isLast: true }, { id: 3, request }, { id: 5, request }],
    );
    expect(meanings(reader.fromCaller(Buffer.concat([frame(0, 0, 3, 'some'), frame(0, endOfStream, 3)])))).toEqual([
      { id: 3, isLast: true },
    ]);
    expect(meanings(reader.fromCaller(get(5)))).toEqual([{ id: 5, isLast: true }]);
  });

  test('flows while it is in progress, whatever the size of its frames', () => {
    const reader = afterRequest(0);
    const data = frame(0, endOfStream, 1, Buffer.alloc(100_000));
    expect(reader.fromCaller(data.subarray(0, 4))).toEqual([]);
    expect(meanings(reader.fromCaller(data.subarray(4, 50_000)))).toEqual([{ id: 1 }]);
    expect(meanings(reader.fromCaller(data.subarray(50_000)))).toEqual([{ id: 1, isLast: true }]);
  });

  test('ends when the caller cancels it; what the callee still sends belongs to none', () => {
    const reader = afterRequest();
    expect(meanings(reader.fromCaller(frame(3, 0, 1, Buffer.from([0, 0, 0, 8]))))).toEqual([{ id: 1, cancels: true }]);
    expect(meanings(reader.fromCallee(frame(1, endOfHeaders | endOfStream, 1, status200)))).toEqual([{}]);
  });

  test.each([
    [7, { status: 503, problem: 'REFUSED_STREAM' }],
    [2, { status: 502, problem: 'INTERNAL_ERROR' }],
    [99, { status: 502, problem: 'HTTP/2 error 99' }],
  ])('ends when the callee resets it with code %i', (code, answer) => {
    const reset = frame(3, 0, 1, Buffer.from([0, 0, 0, code]));
    const reader = afterRequest();
    expect(reader.fromCallee(reset.subarray(0, 11))).toEqual([]);
    expect(meanings(reader.fromCallee(reset.subarray(11)))).toEqual([{ id: 1, isLast: true, answer }]);
  });

  test('is over when its response is, although the caller goes on', () => {
    const reader = afterRequest(0);
    const response = frame(1, endOfHeaders | endOfStream, 1, status200);
    expect(meanings(reader.fromCallee(response))).toMatchObject([{ id: 1, isLast: true, answer: { status: 200 } }]);
    expect(meanings(reader.fromCaller(Buffer.concat([frame(0, 0, 1, 'more'), get(1)])))).toEqual([{}]);
  });
});

/** A header block that uses no table. */
function block(fields: readonly (readonly [string, string])[]): Buffer {
  const text = (value: string): Buffer => Buffer.concat([Buffer.from([value.length]), Buffer.from(value)]);
  return Buffer.concat(fields.flatMap(([name, value]) => [Buffer.from([0]), text(name), text(value)]));
}

describe('the head of a request', () => {
  const read = (payload: Buffer, flags = 0) =>
    readHttp2().fromCaller(Buffer.concat([preface, settings, frame(1, endOfHeaders | flags, 1, payload)]))?.[1]
      ?.request;
  const fields = block([
    [':method', 'GET'],
    [':path', '/'],
  ]);

  test('has repeated headers joined, and may have any name', () => {
    const head = read(
      block([
        [':method', 'CONNECT'],
        [':authority', 'shop:80'],
        ['cookie', 'a=1'],
        ['cookie', 'b=2'],
        ['x', '1'],
        ['x', '2'],
        ['__proto__', 'mine'],
      ]),
    );
    expect(head).toMatchObject({ method: 'CONNECT', path: 'shop:80' });
    expect(Object.entries(head?.headers ?? {})).toEqual([
      ['cookie', 'a=1; b=2'],
      ['x', '1, 2'],
      ['__proto__', 'mine'],
    ]);
  });

  test('may come with a priority and padding', () => {
    const priority = Buffer.from([0x80, 0, 0, 0, 255]);
    const plain = { method: 'GET', path: '/', headers: {} };
    expect(read(Buffer.concat([priority, fields]), 0x20)).toMatchObject(plain);
    expect(read(Buffer.concat([Buffer.from([3]), priority, fields, Buffer.alloc(3)]), 0x28)).toMatchObject(plain);
  });
});

describe('the answer to a gRPC call', () => {
  test.each([
    [
      'is its status, also when the response has nothing else',
      'application/grpc',
      ['grpc-status', '14'],
      { status: 503, problem: 'grpc 14' },
    ],
    ['is unknown without a status', 'application/grpc+proto', ['x', '1'], { status: 500, problem: 'grpc 2' }],
    [
      'is unknown if the status is no number',
      'application/grpc',
      ['grpc-status', 'fine'],
      { status: 500, problem: 'grpc 2' },
    ],
    [
      'is an error if no such status exists',
      'application/grpc',
      ['grpc-status', '77'],
      { status: 500, problem: 'grpc 77' },
    ],
    [
      'is that of HTTP for gRPC-Web, which has the status in its body',
      'application/grpc-web',
      ['x', '1'],
      { status: 200 },
    ],
  ] as const)('%s', (_, type, trailer, answer) => {
    const reader = readHttp2();
    const request = block([
      [':method', 'POST'],
      ['content-type', type],
    ]);
    reader.fromCaller(Buffer.concat([preface, settings, frame(1, endOfHeaders | endOfStream, 1, request)]));
    const response = frame(1, endOfHeaders | endOfStream, 1, block([[':status', '200'], trailer]));
    expect(meanings(reader.fromCallee(Buffer.concat([settings, response])))).toMatchObject([
      { isUpkeep: true },
      { id: 1, isLast: true, answer },
    ]);
  });

  test('is that of HTTP if a proxy on the way has refused it', () => {
    const reader = readHttp2();
    const request = block([
      [':method', 'POST'],
      ['content-type', 'application/grpc'],
    ]);
    reader.fromCaller(Buffer.concat([preface, settings, frame(1, endOfHeaders | endOfStream, 1, request)]));
    const response = frame(1, endOfHeaders | endOfStream, 1, block([[':status', '502']]));
    expect(meanings(reader.fromCallee(Buffer.concat([settings, response])))).toMatchObject([
      { isUpkeep: true },
      { id: 1, isLast: true, answer: { status: 502 } },
    ]);
  });
});

test('what concerns the whole connection belongs to no request', () => {
  const reader = afterRequest();
  const ping = frame(6, 0, 0, Buffer.alloc(8));
  const goAway = frame(7, 0, 0, Buffer.alloc(8));
  const window = frame(8, 0, 1, Buffer.alloc(4));
  const unknown = frame(200, 0xff, 77, 'new');
  const [needed, others] = [Buffer.concat([settings, ping, window]), Buffer.concat([unknown, goAway])];
  expect(reader.fromCallee(Buffer.concat([needed, others]))).toEqual([
    { bytes: needed, isUpkeep: true },
    { bytes: others },
  ]);
});

test('a pushed response belongs to no request, but its headers count for the next ones', () => {
  const reader = afterRequest();
  const promised = Buffer.concat([Buffer.from([0, 0, 0, 2]), Buffer.from('4003782d7903616263', 'hex')]);
  const pushed = Buffer.concat([
    frame(5, endOfHeaders, 1, promised),
    frame(1, endOfHeaders | endOfStream, 2, status200),
  ]);
  expect(meanings(reader.fromCallee(pushed))).toEqual([{}]);
  // The index 62 is the field that the promise has brought.
  const response = frame(1, endOfHeaders | endOfStream, 1, Buffer.from('88be', 'hex'));
  expect(meanings(reader.fromCallee(response))).toMatchObject([{ id: 1, isLast: true, answer: { status: 200 } }]);
});

describe('a connection is bytes only', () => {
  test.each([
    ['if the caller speaks HTTP/1.1, or asks for an upgrade', 'GET / HTTP/1.1\r\nUpgrade: h2c\r\n\r\n'],
    ['if it is encrypted', Buffer.from('16030100', 'hex')],
  ])('%s', (_, sent) => {
    const bytes = Buffer.from(sent);
    expect(readHttp2().fromCaller(bytes)).toEqual([{ bytes, isOpaque: true }]);
  });

  test('if the callee speaks something else', () => {
    const bytes = Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n');
    expect(readHttp2().fromCallee(bytes)).toEqual([{ bytes, isOpaque: true }]);
  });

  test.each([
    ['a request without a stream', get(0)],
    ['settings of a stream', frame(4, 0, 5)],
    ['a ping of the wrong size', frame(6, 0, 0, 'short')],
    ['a continuation of nothing', frame(9, endOfHeaders, 5, status200)],
    ['headers that are interrupted', Buffer.concat([frame(1, 0, 5, '\x82'), frame(0, 0, 5)])],
    ['headers that continue those of another request', Buffer.concat([frame(1, 0, 5), frame(9, endOfHeaders, 7)])],
    ['more padding than there is', frame(1, endOfHeaders | 0x8, 5, Buffer.from([9, 0x82]))],
    ['headers that refer to nothing', frame(1, endOfHeaders, 5, Buffer.from('ff', 'hex'))],
    ['a request without a method', frame(1, endOfHeaders, 5, Buffer.from('84', 'hex'))],
    ['headers of more than 1 MiB', frame(1, endOfHeaders, 5, Buffer.alloc(1024 * 1024))],
    [
      'headers in more frames than make sense',
      Buffer.concat([frame(1, 0, 5), ...Array.from({ length: 1100 }, () => frame(9, 0, 5))]),
    ],
  ])('from %s on; what was understood before is still told', (_, broken) => {
    const reader = afterRequest();
    const good = get(3);
    const parts = reader.fromCaller(Buffer.concat([good, broken])) ?? [];
    expect(meanings(parts)).toEqual([expect.objectContaining({ id: 3 }), { isOpaque: true }]);
    expect(parts[1]?.bytes.equals(broken)).toBe(true);
    expect(reader.rest().fromCaller).toHaveLength(0);
  });
});

test('what the caller would allow the callee to send can stand only between two of its frames', () => {
  const reader = afterRequest();
  const data = frame(0, 0, 1, Buffer.alloc(100));
  const allowed = (stream: number, bytes: number): Buffer => frame(8, 0, stream, Buffer.from([0, 0, 0, bytes]));
  const allowMore = (): Buffer | undefined => reader.allowMore?.();
  expect(allowMore()).toHaveLength(0);
  reader.fromCallee(Buffer.concat([frame(1, endOfHeaders, 1, status200), data, data.subarray(0, 59)]));
  reader.fromCaller(Buffer.concat([allowed(0, 30), allowed(1, 20), data.subarray(0, 50)]));
  expect(allowMore()).toHaveLength(0);
  reader.fromCaller(data.subarray(50));
  expect(allowMore()).toEqual(Buffer.concat([allowed(0, 120), allowed(1, 130)]));
  expect(allowMore()).toHaveLength(0);
});
