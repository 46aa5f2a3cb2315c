/** What the reader finds in conversations between real servers and clients. */
import { expect, it } from 'vitest';
import {
  type Conversation,
  itKeepsTheLawsOfReaders,
  readAll,
  readConversation,
} from '../../messages/test-support/conversation.ts';
import { linesOf } from '../../sql/test-support/index.ts';
import { MysqlReader } from './reader.ts';
import { recognise } from './recognise.ts';

const recorded = (name: string): Conversation => readConversation(new URL(`test-support/${name}.txt`, import.meta.url));
const linesIn = (name: string): readonly string[] => linesOf(readAll(new MysqlReader(1), recorded(name)));

itKeepsTheLawsOfReaders(
  ({ connection }) => new MysqlReader(connection),
  Object.fromEntries(['mysql2', 'mariadb', 'connector-c', 'pymysql', 'cli'].map((name) => [name, recorded(name)])),
);

it('takes effects from the counts of rows and the flags', () => {
  expect(linesIn('mysql2')).toMatchInlineSnapshot(`
    [
      "PING: idle, none",
      "PREPARE(INSERT orders): setup, none",
      "INSERT orders: work, applied",
      "PREPARE(SELECT orders): setup, none",
      "SELECT orders: work, none",
      "SELECT: idle, none",
      "UPDATE orders: work, none",
      "BEGIN: setup, none, in 1",
      "UPDATE orders: work, pending, in 1",
      "INSERT outbox: work, pending, in 1",
      "INSERT orders: work, none, in 1, 1062",
      "COMMIT(UPDATE orders, INSERT outbox): work, applied, in 1",
      "BEGIN: setup, none, in 2",
      "SELECT outbox: idle, none, in 2",
      "COMMIT: idle, none, in 2",
      "BEGIN: setup, none, in 3",
      "INSERT outbox: work, pending, in 3",
      "ROLLBACK: work, none, in 3",
      "BEGIN: setup, none, in 4",
      "INSERT outbox: work, pending, in 4",
      "BEGIN: work, applied, in 4",
      "INSERT outbox: work, pending, in 5",
      "CREATE TABLE later: work, applied, in 5",
      "BEGIN: setup, none, in 6",
      "SAVEPOINT: setup, none, in 6",
      "INSERT outbox: work, pending, in 6",
      "ROLLBACK TO: work, none, in 6",
      "COMMIT: idle, none, in 6",
      "CALL tidy: work, unknown",
      "INSERT outbox, SELECT orders, INSERT orders: work, applied, 1062",
      "INSERT outbox: work, applied",
      "LOAD outbox: work, applied",
      "CREATE USER: setup, applied",
      "BEGIN: setup, none, in 7",
      "INSERT outbox: work, pending, in 7",
      "CHANGE_USER: setup, none, in 7",
      "COMMIT: idle, none",
    ]
  `);
});

it('follows pipelines, bulks, and results without definitions of columns', () => {
  expect(linesIn('mariadb')).toMatchInlineSnapshot(`
    [
      "SET: setup, none",
      "PREPARE(INSERT orders): setup, none",
      "INSERT orders: work, applied",
      "PREPARE(SELECT orders): setup, none",
      "SELECT orders: work, none",
      "SELECT orders: work, none",
      "PREPARE(INSERT missing): setup, none, 1146",
      "INSERT missing: work, none, 1243",
      "PREPARE(INSERT outbox): setup, none",
      "INSERT outbox: work, applied",
      "BEGIN: setup, none, in 1",
      "DELETE outbox: work, pending, in 1",
      "COMMIT(DELETE outbox): work, applied, in 1",
      "RESET_CONNECTION: setup, none",
    ]
  `);
});

it('finds transactions that have no BEGIN', () => {
  expect(linesIn('pymysql')).toMatchInlineSnapshot(`
    [
      "SET: setup, none",
      "SET: setup, none",
      "INSERT orders: work, pending, in 1",
      "INSERT outbox: work, pending, in 1",
      "COMMIT(INSERT orders, INSERT outbox): work, applied, in 1",
      "SELECT orders: work, none, in 2",
      "COMMIT: idle, none, in 2",
      "DELETE outbox: work, pending, in 3",
      "SET: work, applied, in 3",
    ]
  `);
});

it('finds the text behind query attributes, and the end of rows without an EOF', () => {
  expect(linesIn('cli')).toMatchInlineSnapshot(`
    [
      "SELECT: idle, none",
      "SELECT: idle, none, 1064",
      "INSERT outbox: work, applied",
      "SELECT orders: work, none",
      "CALL tidy: work, unknown",
      "SELECT orders: work, none",
    ]
  `);
});

it('ends the response to an execution where its cursor opens', () => {
  expect(linesIn('connector-c').slice(4)).toEqual([
    'SELECT outbox: work, none',
    ...Array.from({ length: 3 }, () => 'FETCH: work, none'),
    'PING: idle, none',
  ]);
});

it('names a COMMIT after writes that have no response yet', () => {
  const commit = readAll(new MysqlReader(1), recorded('mariadb')).requests.find(({ head }) => head.method === 'COMMIT');
  expect(commit?.head).toMatchObject({ name: 'COMMIT(DELETE outbox)', mayWrite: true, transaction: '1.11' });
});

it('records neither logins nor passwords', () => {
  expect(JSON.stringify(readAll(new MysqlReader(1), recorded('mysql2')).requests)).not.toMatch(/hunter2|\bann\b/);
});

it.each([
  ['tls', 'tls'],
  ['compressed', 'compression'],
])('says why it finds no requests in %s', (name, dark) => {
  const reader = new MysqlReader(1);
  const parts = recorded(name).flatMap(({ side, bytes }) => reader[side](bytes));
  expect(parts.find(({ isOpaque, request }) => isOpaque ?? request)).toMatchObject({ isOpaque: true, dark });
});

it.each(['mysql2', 'cli'])('recognises the greeting in %s', (name) => {
  const greeting = recorded(name)[0]?.bytes ?? Buffer.alloc(0);
  const fromCaller = Buffer.alloc(0);
  expect([0, 3, 6, 7, 70].map((length) => recognise({ fromCaller, fromCallee: greeting.subarray(0, length) }))).toEqual(
    [undefined, undefined, undefined, true, true],
  );
  expect(recognise({ fromCaller, fromCallee: Buffer.from('INFO {') })).toBe(false);
  expect(recognise({ fromCaller: Buffer.from('G'), fromCallee: fromCaller })).toBe(false);
});
