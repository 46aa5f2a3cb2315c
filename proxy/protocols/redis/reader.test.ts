/** The messages of Redis, in pieces of every size. */
import { describe, expect, test } from 'vitest';
import { createReader } from './index.ts';

const command = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

interface Found {
  readonly requests: string[];
  readonly endings: string[];
  isOpaque: boolean;
}

/** Sends the texts in turn, each cut into pieces of this size, and returns what was found. */
function follow(size: number, ...steps: readonly (readonly ['caller' | 'callee', string])[]): Found {
  const reader = createReader({ connection: 1 });
  const found: Found = { requests: [], endings: [], isOpaque: false };
  for (const [side, text] of steps) {
    const bytes = Buffer.from(text);
    const passed: Buffer[] = [];
    for (let at = 0; at < bytes.length && !found.isOpaque; at += size) {
      const piece = bytes.subarray(at, at + size);
      for (const part of (side === 'caller' ? reader.fromCaller(piece) : reader.fromCallee(piece)) ?? []) {
        passed.push(part.bytes);
        const { id, request, answer } = part;
        if (request !== undefined) found.requests.push(`${id} ${request.method} ${request.path}`.trim());
        if (answer !== undefined) found.endings.push(`${id} ${answer.status} ${answer.problem ?? ''}`.trim());
        found.isOpaque ||= part.isOpaque === true;
      }
    }
    if (found.isOpaque) return found;
    expect(Buffer.concat(passed).toString()).toBe(text);
  }
  return found;
}

describe.each([Number.POSITIVE_INFINITY, 1, 7])('in pieces of %d bytes', (size) => {
  test('commands of a pipeline and of a transaction are requests of their own', () => {
    const long = 'x'.repeat(1000);
    const typed = 'get cart:2\r\n';
    const found = follow(
      size,
      [
        'caller',
        command('set', 'cart:1', long) + command('MULTI') + command('INCR', 'cart:1') + command('EXEC') + typed,
      ],
      ['callee', `+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n-ERR not a number\r\n$${long.length}\r\n${long}\r\n`],
    );
    expect(found.requests).toEqual(['1 SET cart:1', '2 MULTI', '3 INCR cart:1', '4 EXEC', '5 GET cart:2']);
    expect(found.endings).toEqual(['1 200', '2 200', '3 200', '4 200', '5 200']);
  });

  test('errors have their code, and a transaction that did not happen is one', () => {
    const found = follow(
      size,
      ['caller', command('GET', 'a') + command('EXEC') + command('EXEC') + command('GET', 'b') + command('GET', 'c')],
      ['callee', '-WRONGTYPE Operation against a key\r\n*-1\r\n_\r\n$-1\r\n!10\r\nERR broken\r\n'],
    );
    expect(found.endings).toEqual(['1 500 WRONGTYPE', '2 500 nil', '3 500 nil', '4 200', '5 500 ERR']);
  });

  test('responses of every type end where they end', () => {
    const values = [
      '*2\r\n*2\r\n:1\r\n$3\r\na\r\n\r\n*0\r\n',
      '%2\r\n+a\r\n:1\r\n+b\r\n~1\r\n#t\r\n',
      '=7\r\ntxt:a\nb\r\n',
      ',1.5\r\n',
      '(123\r\n',
      '|1\r\n+ttl\r\n:5\r\n+value\r\n',
    ];
    const found = follow(
      size,
      ['caller', command('GET', 'a').repeat(values.length)],
      ['callee', `>2\r\n+invalidate\r\n*1\r\n$1\r\na\r\n${values.join('')}`],
    );
    expect(found.endings).toEqual(values.map((_, index) => `${index + 1} 200`));
  });

  test('the commands of a subscriber are requests, and its messages answer none of them', () => {
    const subscribe = ['caller', command('SUBSCRIBE', 'news')] as const;
    const refused = follow(
      size,
      subscribe,
      ['callee', '-NOPERM no\r\n'],
      ['caller', command('PING')],
      ['callee', '+PONG\r\n'],
    );
    expect(refused).toEqual({
      requests: ['1 SUBSCRIBE news', '2 PING'],
      endings: ['1 500 NOPERM', '2 200'],
      isOpaque: false,
    });
    for (const type of ['*', '>']) {
      const notice = (...words: string[]) => ['callee', command(...words).replace('*', type)] as const;
      const steps = [
        ['caller', command('SUBSCRIBE', 'news', 'sport')],
        ['caller', command('PING')],
        notice('subscribe', 'news', '1'),
        notice('subscribe', 'sport', '2'),
        notice('message', 'news', 'subscribe'),
        notice('pmessage', 'n*', 'news', 'hello'),
      ] as const;
      expect(follow(size, ...steps).endings).toEqual(['1 200']);
      const found = follow(
        size,
        ...steps,
        ['callee', command('pong', '')],
        ['caller', command('UNSUBSCRIBE') + command('LRANGE', 'words', '0', '2') + command('GET', 'none')],
        notice('unsubscribe', 'news', '1'),
        notice('unsubscribe', 'sport', '0'),
        ['callee', `${command('message', 'in', 'bottle')}-ERR no\r\n`],
      );
      expect(found.endings).toEqual(['1 200', '2 200', '3 200', '4 200', '5 500 ERR']);
      expect(found.isOpaque).toBe(false);
    }
  });

  test('replication is a stream of bytes, which may begin late', () => {
    const found = follow(
      size,
      ['caller', command('PSYNC', '?', '-1')],
      ['callee', '\n\n+FULLRESYNC abc 0\r\n$9\r\nREDIS0009'],
    );
    expect(found).toEqual({ requests: ['1 PSYNC'], endings: ['1 200'], isOpaque: true });
  });
});

test.each([
  [['EVAL', 'return 1', '1', 'cart:7', 'x'], 'EVAL cart:7'],
  [['EVAL', `return 1 -- ${'x'.repeat(3000)}`, '1', 'cart:7'], 'EVAL cart:7'],
  [['EVAL', 'return 1', '0', 'x'], 'EVAL'],
  [['OBJECT', 'ENCODING', 'cart:7'], 'OBJECT cart:7'],
  [['CLIENT', 'SETNAME', 'shop'], 'CLIENT SETNAME'],
  [['AUTH', 'secret'], 'AUTH'],
  [['HELLO', '3', 'AUTH', 'user', 'secret'], 'HELLO'],
  [['CONFIG', 'SET', 'requirepass', 'secret'], 'CONFIG SET'],
])('%j is about its key, and no password is recorded', (words, expected) => {
  for (const size of [1, 500, Number.POSITIVE_INFINITY]) {
    expect(follow(size, ['caller', command(...words)]).requests).toEqual([`1 ${expected}`]);
  }
});

test.each([
  ['TLS', Buffer.from([0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3])],
  ['a command that leaves out responses', Buffer.from(command('CLIENT', 'REPLY', 'OFF'))],
  ['an argument without a length', Buffer.from('*2\r\n$3\r\nGET\r\n:1\r\n')],
])('after %s the connection is bytes only', (_, bytes) => {
  const parts = createReader({ connection: 1 }).fromCaller(bytes);
  expect(parts?.at(-1)?.isOpaque).toBe(true);
  expect(Buffer.concat(parts?.map((part) => part.bytes) ?? [])).toEqual(bytes);
});
