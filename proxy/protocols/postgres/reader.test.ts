/** The messages of PostgreSQL, as clients send them, in pieces of every size. */
import { describe, expect, test } from 'vitest';
import type { Part } from '../../messages/index.ts';
import { PostgresReader } from './reader.ts';

const text = (value: string): Buffer => Buffer.from(`${value}\0`);
const int = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};
const message = (type: string, ...body: readonly Buffer[]): Buffer => {
  const all = Buffer.concat(body);
  return Buffer.concat([Buffer.from(type), int(all.length + 4), all]);
};
const startup = Buffer.concat([int(9), int(196_608), Buffer.alloc(1)]);
const query = (sql: string): Buffer => message('Q', text(sql));
const parse = (name: string, sql: string): Buffer => message('P', text(name), text(sql), Buffer.alloc(2));
const bind = (portal: string, statement: string, value = ''): Buffer =>
  message('B', text(portal), text(statement), Buffer.from(value));
const execute = (portal = ''): Buffer => message('E', text(portal), int(0));
const describeStatement = (name = ''): Buffer => message('D', Buffer.from('S'), text(name));
const sync = message('S');
const flush = message('H');
const ready = message('Z', Buffer.from('I'));
const done = (tag: string): Buffer => message('C', text(tag));
const error = (code: string): Buffer =>
  message('E', text('SERROR'), text('VERROR'), text(`C${code}`), text('Mbad'), Buffer.alloc(1));

/** Sends the steps in turn, each cut into pieces of this size, and returns what was found. */
function follow(
  steps: readonly (readonly ['caller' | 'callee', ...Buffer[]])[],
  size = Number.POSITIVE_INFINITY,
): Found {
  const reader = new PostgresReader(1);
  const found: Found = { requests: [], endings: [], isOpaque: false };
  for (const [side, ...messages] of steps) {
    const bytes = Buffer.concat(messages);
    const passed: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += size) {
      const piece = bytes.subarray(at, at + size);
      const parts = side === 'caller' ? reader.fromCaller(piece) : reader.fromCallee(piece);
      for (const part of parts ?? [{ bytes: piece, isOpaque: true } satisfies Part]) {
        passed.push(part.bytes);
        if (part.request !== undefined) found.requests.push(`${part.id} ${part.request.method}: ${part.request.path}`);
        if (part.answer !== undefined)
          found.endings.push(`${part.id} ${part.answer.status} ${part.answer.problem ?? ''}`.trim());
        found.isOpaque ||= part.isOpaque === true;
      }
      if (found.isOpaque) return found;
    }
    expect(Buffer.concat(passed)).toEqual(bytes);
  }
  return found;
}

interface Found {
  readonly requests: string[];
  readonly endings: string[];
  isOpaque: boolean;
}

const opening = [
  ['caller', startup],
  ['callee', message('R', int(0)), message('S', text('a'), text('b')), ready],
] as const;

describe.each([Number.POSITIVE_INFINITY, 1, 7])('in pieces of %d bytes', (size) => {
  test('simple queries are requests, and their last message tells how they ended', () => {
    const found = follow(
      [
        ...opening,
        ['caller', query('select 1'), query('/* why */ insert into a values (1)')],
        [
          'callee',
          message('T'),
          message('D', text('1')),
          done('SELECT 1'),
          ready,
          message('N', text('note')),
          error('23505'),
          ready,
        ],
      ],
      size,
    );
    expect(found.requests).toEqual(['1 SELECT: select 1', '2 INSERT: /* why */ insert into a values (1)']);
    expect(found.endings).toEqual(['1 200', '2 500 23505']);
  });

  test('a prepared statement does not hide a COMMIT, and preparing it is none', () => {
    const found = follow(
      [
        ...opening,
        ['caller', parse('s1', 'commit'), describeStatement('s1'), sync],
        ['callee', message('1'), message('n'), ready],
        ['caller', bind('', 's1'), execute(), sync],
        ['callee', message('2'), done('COMMIT'), ready],
      ],
      size,
    );
    expect(found.requests).toEqual(['1 PARSE: commit', '2 COMMIT: commit']);
    expect(found.endings).toEqual(['1 200', '2 200']);
  });

  test('a caller may wait for a preparation without ending the request', () => {
    const found = follow(
      [
        ...opening,
        ['caller', parse('', 'insert into a values ($1)'), describeStatement(), flush],
        ['callee', message('1'), message('t'), message('n')],
        ['caller', bind('', '', 'x'.repeat(5000)), execute(), sync],
        ['callee', message('2'), done('INSERT 0 1'), ready],
      ],
      size,
    );
    expect(found.requests).toEqual(['1 INSERT: insert into a values ($1)']);
    expect(found.endings).toEqual(['1 200']);
  });

  test('a COMMIT that the server answers with ROLLBACK has failed', () => {
    const found = follow([...opening, ['caller', query('COMMIT;')], ['callee', done('ROLLBACK'), ready]], size);
    expect(found.endings).toEqual(['1 500 ROLLBACK']);
  });

  test('copied data belongs to its request, also with the second Sync that the extended protocol needs', () => {
    const copy = 'copy a from stdin';
    const found = follow(
      [
        ...opening,
        ['caller', parse('', copy), bind('', ''), execute(), sync],
        ['callee', message('1'), message('2'), message('G', Buffer.alloc(3))],
        ['caller', message('d', text('one')), message('d', text('two')), message('c'), sync],
        ['callee', done('COPY 2'), ready],
        ['caller', query(copy)],
        ['callee', message('G', Buffer.alloc(3))],
        ['caller', message('d', text('one')), message('c')],
        ['callee', done('COPY 1'), ready],
        ['caller', query('commit')],
        ['callee', done('COMMIT'), ready],
      ],
      size,
    );
    expect(found.requests).toEqual([`1 COPY: ${copy}`, `2 COPY: ${copy}`, '3 COMMIT: commit']);
    expect(found.endings).toEqual(['1 200', '2 200', '3 200']);
  });

  test('replication is a stream of bytes', () => {
    const found = follow(
      [
        ...opening,
        ['caller', query('START_REPLICATION 0/1')],
        ['callee', message('W', Buffer.alloc(3)), message('d', text('wal'))],
      ],
      size,
    );
    expect(found).toEqual({
      requests: ['1 START_REPLICATION: START_REPLICATION 0/1'],
      endings: ['1 200'],
      isOpaque: true,
    });
  });

  test('encryption hides requests only if the server agrees to it', () => {
    const wish = Buffer.concat([int(8), int(80_877_103)]);
    const refused = follow(
      [['caller', wish], ['callee', Buffer.from('N')], ...opening, ['caller', query('end')]],
      size,
    );
    expect(refused).toMatchObject({ requests: ['1 COMMIT: end'], isOpaque: false });
    const agreed = follow(
      [
        ['caller', wish],
        ['callee', Buffer.from('S')],
      ],
      size,
    );
    expect(agreed.isOpaque).toBe(true);
  });
});

test('several executions in one request have the name of the last', () => {
  const found = follow([
    ...opening,
    [
      'caller',
      parse('', 'begin'),
      bind('', ''),
      execute(),
      parse('', 'insert into a values (1)'),
      bind('', ''),
      execute(),
      sync,
    ],
    ['callee', done('BEGIN'), done('INSERT 0 1'), ready],
    ['caller', query('begin; insert into a values (2); commit;')],
  ]);
  expect(found.requests).toEqual([
    '1 INSERT: insert into a values (1)',
    '2 COMMIT: begin; insert into a values (2); commit;',
  ]);
});

test('an injected conflict at a COMMIT also ends the transaction, and the caller sees one error', () => {
  const reader = new PostgresReader(1);
  const inTransaction = message('Z', Buffer.from('T'));
  reader.fromCaller(startup);
  reader.fromCallee(ready);
  reader.fromCaller(query('begin; insert into a values (1)'));
  reader.fromCallee(Buffer.concat([done('BEGIN'), done('INSERT 0 1'), inTransaction]));
  const prepared = Buffer.concat([parse('', 'commit'), bind('', '')]);
  const request = Buffer.concat([prepared, execute(), sync]);
  reader.fromCaller(request);
  const rewriting = reader.rewrite(2, 'fail', request);
  const missing = 'serialization failure injected by seamproof';
  expect(rewriting?.request).toEqual(Buffer.concat([prepared, execute(missing), sync, query('ROLLBACK')]));
  const failure = message('E', text('C34000'), text(`Mportal "${missing}" does not exist`), Buffer.alloc(1));
  const response = [message('1'), message('2'), failure, message('Z', Buffer.from('E')), done('ROLLBACK'), ready];
  const [part, ...more] = reader.fromCallee(Buffer.concat(response)) ?? [];
  expect(more).toEqual([]);
  const seen = part?.answer && rewriting?.response?.(part.bytes, part.answer);
  expect(seen?.answer).toMatchObject({ status: 500, problem: '40001', effect: 'none' });
  expect(seen?.bytes.toString('latin1')).toMatch(/^1.{4}2.{4}E.*C40001\0M[a-z ]+\0\0Z.{4}I$/s);
});

test.each([
  ['update a set b = 1', true],
  ['with moved as (delete from a returning b) select b from moved', true],
  ['select b from a for no key update', true],
  ['select b from a for update skip locked', false],
  ['select b from a', false],
  ['begin; update a set b = 1; commit', false],
])('`%s` can deadlock: %s', (sql, canDeadlock) => {
  const reader = new PostgresReader(1);
  reader.fromCaller(startup);
  reader.fromCallee(ready);
  expect(reader.fromCaller(query(sql))?.[0]?.request?.offers?.includes('deadlock')).toBe(canDeadlock);
});

test('an injected deadlock fails the first statement that waits for locks, with 40P01', () => {
  const reader = new PostgresReader(1);
  reader.fromCaller(startup);
  reader.fromCallee(ready);
  const before = [parse('', 'select b from a'), bind('', ''), execute(), parse('', 'delete from a'), bind('', '')];
  const request = Buffer.concat([...before, execute(), sync]);
  reader.fromCaller(request);
  const rewriting = reader.rewrite(1, 'deadlock', request);
  const missing = 'deadlock injected by seamproof';
  expect(rewriting?.request).toEqual(Buffer.concat([...before, execute(missing), sync]));
  const failure = message('E', text('C34000'), text(`Mportal "${missing}" does not exist`), Buffer.alloc(1));
  const seen = rewriting?.response?.(Buffer.concat([done('SELECT 0'), failure, ready]), { status: 500 });
  expect(seen?.answer).toMatchObject({ problem: '40P01', effect: 'none' });
  expect(seen?.bytes.toString('latin1')).toContain('C40P01\0Mdeadlock detected\0');
});

test('a consent to encryption does not overtake the beginning of a message', () => {
  const reader = new PostgresReader(1);
  reader.fromCallee(Buffer.from('N'));
  reader.fromCaller(Buffer.concat([int(8), int(80_877_103)]));
  expect(reader.fromCallee(Buffer.from('S'))).toBeUndefined();
  expect(reader.rest().fromCallee).toEqual(Buffer.from('N'));
});

test('TLS is the reason that a connection goes dark', () => {
  const reader = new PostgresReader(1);
  reader.fromCaller(Buffer.concat([int(8), int(80_877_103)]));
  expect(reader.fromCallee(Buffer.from('S'))).toMatchObject([{ isOpaque: true, dark: 'tls' }]);
});

test('a cursor is known by its name until the transaction ends', () => {
  const found = follow([
    ...opening,
    ['caller', parse('', 'select a'), bind('c1', ''), execute('c1'), sync],
    ['callee', message('s'), message('Z', Buffer.from('T'))],
    ['caller', execute('c1'), sync],
    ['callee', done('SELECT 5'), ready],
  ]);
  expect(found.requests).toEqual(['1 SELECT: select a', '2 SELECT: select a']);
});

test.each([
  ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
  ['TLS from the first byte', Buffer.from([0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3])],
])('%s is not understood', (_, bytes) => {
  expect(new PostgresReader(1).fromCaller(bytes)).toBeUndefined();
});

test('a request to cancel another one passes as bytes', () => {
  expect(follow([['caller', int(16), int(80_877_102), int(7), int(8)]])).toEqual({
    requests: [],
    endings: [],
    isOpaque: false,
  });
});

test.each([
  ['no row', [], true],
  ['a row of nulls', [Buffer.from([0, 2]), int(0xffff_ffff), int(0xffff_ffff)], true],
  ['a count of 0', [Buffer.from([0, 1]), int(1), Buffer.from('0')], true],
  ['a count of 2', [Buffer.from([0, 1]), int(1), Buffer.from('2')], undefined],
  ['a null and a value', [Buffer.from([0, 2]), int(0xffff_ffff), int(1), Buffer.from('7')], undefined],
  ['void', [Buffer.from([0, 1]), int(0)], undefined],
])('a function that returns %s, and its COMMIT, are empty or not', (_, row, isEmpty) => {
  const reader = new PostgresReader(1);
  const inTransaction = message('Z', Buffer.from('T'));
  const ask = (request: Buffer, ...response: Buffer[]) => {
    reader.fromCaller(request);
    return reader.fromCallee(Buffer.concat(response))?.at(-1)?.answer;
  };
  ask(startup, ready);
  ask(query('begin'), done('BEGIN'), inTransaction);
  const rows = row.length === 0 ? [] : [message('D', ...row)];
  const answers = [
    ask(query('select * from claim_job()'), ...rows, done(`SELECT ${rows.length}`), inTransaction),
    ask(query('commit'), done('COMMIT'), ready),
  ];
  expect(answers.map((answer) => [answer?.effect, answer?.isEmpty])).toEqual(Array(2).fill(['unknown', isEmpty]));
});
