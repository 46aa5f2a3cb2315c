/** What the reader finds in conversations between PostgreSQL and real clients. */
import { expect, it } from 'vitest';
import { itKeepsTheLawsOfReaders, readAll, readConversation } from '../../messages/test-support/conversation.ts';
import { linesOf } from '../../sql/test-support/index.ts';
import { PostgresReader } from './reader.ts';

const pg = readConversation(new URL('test-support/pg.txt', import.meta.url));
const psycopg = readConversation(new URL('test-support/psycopg.txt', import.meta.url));

itKeepsTheLawsOfReaders(({ connection }) => new PostgresReader(connection), { pg, psycopg });

it('takes effects from the command tags and the status of the transaction', () => {
  expect(linesOf(readAll(new PostgresReader(1), pg))).toMatchInlineSnapshot(`
    [
      "SELECT: idle, none",
      "SET: setup, none",
      "INSERT orders: work, applied",
      "UPDATE orders: work, none",
      "BEGIN: setup, none, in 1",
      "UPDATE orders: work, pending, in 1",
      "INSERT outbox: work, pending, in 1",
      "COMMIT(UPDATE orders, INSERT outbox): work, applied, in 1",
      "BEGIN: setup, none, in 2",
      "SELECT outbox: idle, none, in 2",
      "COMMIT: idle, none, in 2",
      "BEGIN: setup, none, in 3",
      "INSERT outbox: work, pending, in 3",
      "ROLLBACK: work, none, in 3",
      "BEGIN: setup, none, in 4",
      "SAVEPOINT: setup, none, in 4",
      "INSERT outbox: work, pending, in 4",
      "ROLLBACK TO: work, none, in 4",
      "COMMIT: idle, none, in 4",
      "BEGIN: setup, none, in 5",
      "INSERT outbox: work, pending, in 5",
      "INSERT orders: work, none, in 5, 23505",
      "COMMIT(INSERT outbox): work, none, in 5, ROLLBACK",
      "BEGIN: setup, none, in 6",
      "SELECT place: work, unknown, in 6",
      "COMMIT(SELECT place): work, unknown, in 6",
      "CALL tidy: work, unknown",
      "INSERT outbox: work, applied",
      "DELETE outbox: work, unknown",
      "INSERT outbox, INSERT orders: work, none, 23505",
      "COMMIT(INSERT outbox): work, applied, in 7",
      "BEGIN: setup, none, in 8",
      "INSERT outbox: work, pending, in 8",
      "COMMIT(INSERT outbox): work, applied, in 8",
      "INSERT outbox: work, pending, in 9",
      "PREPARE: work, unknown, in 9",
      "ROLLBACK: work, unknown",
      "PREPARE: setup, none",
      "EXECUTE: work, applied",
      "SELECT orders: work, none",
      "CREATE USER: setup, applied",
    ]
  `);
});

it('follows batches, pipelines and COPY', () => {
  expect(linesOf(readAll(new PostgresReader(1), psycopg))).toMatchInlineSnapshot(`
    [
      "BEGIN: setup, none, in 1",
      "PARSE(INSERT orders): setup, none, in 1",
      "INSERT orders: work, pending, in 1",
      "INSERT outbox: work, pending, in 1",
      "COMMIT(INSERT orders, INSERT outbox): work, applied, in 1",
      "BEGIN: setup, none, in 2",
      "COMMIT(UPDATE orders): work, applied, in 2",
      "SYNC: setup, none",
      "INSERT outbox, SELECT orders: work, applied",
      "COPY outbox: work, applied",
      "COPY outbox: work, none",
      "EMPTY: idle, none",
    ]
  `);
});

it('knows the name and the transaction of a COMMIT before its response', () => {
  const { requests } = readAll(new PostgresReader(7), pg);
  const [work, poll] = requests.filter(({ head }) => head.method === 'COMMIT');
  expect(work?.head).toMatchObject({ name: 'COMMIT(UPDATE orders, INSERT outbox)', mayWrite: true, offers: ['fail'] });
  expect(work?.head.transaction).toBe('7.5');
  expect(work?.answer?.transaction).toBe('7.5');
  expect(poll?.head).toMatchObject({ name: 'COMMIT', purpose: 'idle' });
  // Otherwise a fault that names COMMIT would take it for a read, whose lost response is a proof.
  expect([poll?.head.mayWrite, poll?.answer?.effect]).toEqual([true, 'none']);
});

it('keeps the first word as the kind, and adds the verbs behind it', () => {
  const kinds = [pg, psycopg]
    .flatMap((conversation) => readAll(new PostgresReader(1), conversation).requests)
    .flatMap(({ head }) => (head.otherKinds === undefined ? [] : `${head.method}: ${head.otherKinds.join(' ')}`));
  expect(kinds).toMatchInlineSnapshot(`
    [
      "WITH: INSERT",
      "WITH: DELETE SELECT",
      "COMMIT: BEGIN INSERT",
      "COMMIT: UPDATE DELETE",
      "SELECT: INSERT",
    ]
  `);
});

it('records no password', () => {
  expect(JSON.stringify(readAll(new PostgresReader(1), pg).requests)).not.toContain('hunter2');
});
