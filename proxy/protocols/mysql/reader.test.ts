/** Packets that are too large to record, or that real servers rarely send. */
import { expect, it } from 'vitest';
import type { Part, ResponseSummary } from '../../messages/index.ts';
import { readConversation } from '../../messages/test-support/conversation.ts';
import { packet, payloadBytesMax } from './packets.ts';
import { MysqlReader } from './reader.ts';

const none = Buffer.alloc(0);
const [greeting = none, reply = none] = readConversation(new URL('test-support/mysql2.txt', import.meta.url)).map(
  ({ bytes }) => bytes,
);
const inTransaction = 3;
const ok = (rows = 0, flags = 2, warnings = 0): Buffer => packet(1, Buffer.from([0, rows, 0, flags, 0, warnings, 0]));
const eof = packet(3, Buffer.from([0xfe, 0, 0, 2, 0]));
const error = (code: number): Buffer => packet(1, Buffer.from([0xff, code & 0xff, code >> 8]));
const query = (sql: string): Buffer => packet(0, Buffer.from(`\x03${sql}`));
const answersIn = (parts: readonly Part[]): readonly ResponseSummary[] => parts.flatMap(({ answer }) => answer ?? []);

function loggedIn(...beforeReply: readonly Buffer[]): MysqlReader {
  const reader = new MysqlReader(1);
  reader.fromCallee(greeting);
  reader.fromCaller(Buffer.concat([...beforeReply, reply]));
  reader.fromCallee(ok());
  return reader;
}

function ask(reader: MysqlReader, sql: string, ...response: readonly Buffer[]): ResponseSummary | undefined {
  reader.fromCaller(query(sql));
  return answersIn(reader.fromCallee(Buffer.concat(response)))[0];
}

function withPendingWrite(): MysqlReader {
  const reader = loggedIn();
  ask(reader, 'begin', ok(0, inTransaction));
  ask(reader, 'insert into a values (1)', ok(1, inTransaction));
  return reader;
}

it('takes a payload of 16 MB and the packet behind it for one, both ways', () => {
  const reader = loggedIn();
  const payload = Buffer.alloc(payloadBytesMax, ' ');
  payload.write('\x03select a from b');
  const parts = reader.fromCaller(Buffer.concat([packet(0, payload), packet(1, none)]));
  expect(parts.map(({ id, request, isLast }) => [id, request?.name, isLast])).toEqual([[1, 'SELECT b', true]]);
  // Both packets of the row begin like an EOF.
  payload[0] = 0xfe;
  const columns = [packet(1, Buffer.from([1])), packet(2, Buffer.from('\x03def')), eof];
  expect(answersIn(reader.fromCallee(Buffer.concat([...columns, packet(4, payload), eof])))).toEqual([]);
  expect(answersIn(reader.fromCallee(eof))).toMatchObject([{ status: 200 }]);
});

it('takes no packet of an uploaded file for a command, though their numbers pass 0', () => {
  const reader = loggedIn();
  reader.fromCaller(query("load data local infile 'f' into table a"));
  expect(reader.fromCallee(packet(1, Buffer.from([0xfb, 0x66])))).toMatchObject([{ id: 1, isUpkeep: true }]);
  const parts = reader.fromCaller(Buffer.concat([query('commit'), packet(1, none)]));
  expect(parts.map(({ id, request, isLast }) => [id, request, isLast])).toEqual([
    [1, undefined, undefined],
    [1, undefined, true],
  ]);
});

it('goes on reading behind a request for TLS if the proxy has opened it', () => {
  const wish = Buffer.alloc(32);
  wish.writeUInt32LE(0xa00);
  expect(ask(loggedIn(packet(1, wish)), 'delete from a', ok(1))?.effect).toBe('applied');
});

it('gets past a query attribute whose name claims a length of 2^64', () => {
  const reader = new MysqlReader(1);
  for (const { side, bytes } of readConversation(new URL('test-support/cli.txt', import.meta.url)).slice(0, -1))
    reader[side](bytes);
  const bytes = packet(0, Buffer.from([3, 2, 1, 0, 1, 0xfe, 0, 0xfe, ...Buffer.alloc(8, 0xff)]));
  expect(reader.fromCaller(bytes)).toMatchObject([{ bytes, request: { method: 'EMPTY' }, isLast: true }]);
});

it('takes a report of progress for no error', () => {
  expect(ask(loggedIn(), 'alter table a force', error(0xff_ff), ok())).toMatchObject({ status: 200 });
});

it.each([
  ['a duplicate key', 'insert into a values (1)', error(1062), 'applied'],
  ['a deadlock', 'insert into a values (1)', error(1213), 'none'],
  ['a time-out of a lock, which may have rolled back all', 'insert into a values (1)', error(1205), 'unknown'],
  ['DDL that failed, and may have committed', 'drop table b', error(1051), 'unknown'],
  ['a procedure, which may have rolled back', 'call p()', ok(1, inTransaction), 'unknown'],
])('knows what a COMMIT does after %s', (_, sql, response, effect) => {
  const reader = withPendingWrite();
  ask(reader, sql, response);
  expect(ask(reader, 'commit', ok())?.effect).toBe(effect);
});

it.each([
  ['a COMMIT that fails while it is written', 'commit', error(1180)],
  ['a ROLLBACK that warns of tables without transactions', 'rollback', ok(0, 2, 1)],
  ['the end of an XA transaction', "xa prepare 'a'", ok()],
])("doesn't know the effect of %s", (_, sql, response) => {
  expect(ask(withPendingWrite(), sql, response)?.effect).toBe('unknown');
});

it('rolls back for an injected deadlock, and still shows the server the types of the parameters', () => {
  const reader = withPendingWrite();
  reader.fromCaller(packet(0, Buffer.from('\x16insert into a values (?)')));
  const execute = packet(0, Buffer.from([0x17, 0xff, 0xff, 0xff, 0xff]));
  expect(reader.fromCaller(execute)[0]?.request?.offers).toEqual(['fail', 'deadlock']);
  const rewriting = reader.rewrite(4, 'fail', execute);
  const rollback = query('ROLLBACK');
  expect(rewriting?.request).toEqual(
    Buffer.concat([rollback, query('START TRANSACTION READ ONLY'), execute, rollback]),
  );
  reader.fromCallee(packet(1, Buffer.alloc(12)));
  const [part, ...more] = reader.fromCallee(Buffer.concat([ok(), ok(0, inTransaction), error(1792), ok()]));
  expect(more).toEqual([]);
  const seen = part?.answer && rewriting?.response?.(part.bytes, part.answer);
  expect(seen?.answer).toMatchObject({ status: 500, problem: '1213', effect: 'none' });
  expect(seen?.bytes.readUInt16LE(5)).toBe(1213);
  expect(ask(reader, 'commit', ok())?.effect).toBe('none');
});

it.each([
  ['0130', true],
  ['fb', true],
  ['0131', undefined],
])('takes a lock whose row is %s for refused: %s', (row, isEmpty) => {
  const result = [
    packet(1, Buffer.of(1)),
    packet(2, Buffer.from('\x03def')),
    eof,
    packet(4, Buffer.from(row, 'hex')),
    eof,
  ];
  expect(ask(loggedIn(), "SELECT GET_LOCK('leader', 0)", ...result)).toMatchObject({ status: 200 });
  expect(ask(loggedIn(), "SELECT GET_LOCK('leader', 0)", ...result)?.isEmpty).toBe(isEmpty);
});
