import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Dialect, mysqlDialect, mysqlDialectWithoutEscapes, postgresDialect } from './mask.ts';
import { scriptOf } from './script.ts';

const read = (sql: string, dialect: Dialect): string =>
  scriptOf(sql, dialect)
    .statements.map(({ name, role, isUncertain }) => `${name}: ${role}${isUncertain === true ? '?' : ''}`)
    .join('; ');

it.each([
  ['INSERT INTO "public"."Order" (id) VALUES ($1)', 'INSERT Order: write'],
  ['UPDATE ONLY Orders SET a = lower(b)', 'UPDATE orders: write'],
  ['insert into a (b) values (1) on conflict (b) do update set b = 2', 'INSERT a: write'],
  ['delete from a where b = archive(c)', 'DELETE a: write?'],
  ['with x(n) as (select 1), y as (update a set b = 1) insert into c select * from x', 'UPDATE a, INSERT c: write?'],
  ['with x as (select * from jobs for update) select * from x', 'SELECT jobs: read'],
  ['select extract(day from at), (select 1 from b), c::numeric(3) from a', 'SELECT a: read'],
  ['(select * from (select 1 from a) as t(n))', 'SELECT a: read'],
  ['select shop.place_order($1)', 'SELECT place_order: read?'],
  ['select json_create_order($1)', 'SELECT json_create_order: read?'],
  ['select shop.log($1)', 'SELECT log: read?'],
  ['select pg_catalog.lower(jsonb_typeof(b)) from a', 'SELECT a: read'],
  ["select nextval('a')", 'SELECT nextval: read?'],
  ['select * into b from a', 'SELECT a: read?'],
  ['explain analyze delete from a', 'EXPLAIN: read?'],
  ['copy (delete from a returning *) to stdout', 'DELETE a: write'],
  ['create table if not exists a (b int)', 'CREATE TABLE a: definition?'],
  ['create unique index i on a (b)', 'CREATE INDEX: definition'],
  ['start transaction; end', 'BEGIN: begin; COMMIT: commit'],
  ["commit prepared 'a'", 'COMMIT: opaque'],
  ["select ';commit', $a$;commit$a$, E'\\';commit' /* /* */ ;commit */ -- ;commit", 'SELECT: read'],
  ["select '\\'; commit", 'SELECT: read; COMMIT: commit'],
  ['select "a;""b" from a$1', 'SELECT a$1: read'],
  ['create function f() returns int begin atomic select 1; end', 'CREATE FUNCTION: definition?'],
])('reads %s of PostgreSQL', (sql, expected) => {
  expect(read(sql, postgresDialect)).toBe(expected);
});

it.each([
  ['insert ignore `shop`.`Orders` set a = ?', 'INSERT Orders: write'],
  ['replace into a values (replace(b, c, d))', 'REPLACE a: write'],
  ['insert into a values (?) on duplicate key update n = n + values(n)', 'INSERT a: write'],
  ["select '\\';commit', \";commit\" # ;commit", 'SELECT: read'],
  ['select 1--1; commit', 'SELECT: read; COMMIT: commit'],
  ['/*!40101 SET NAMES utf8 */', 'SET: session'],
  ['set statement max_statement_time = 1 for delete from a', 'SET: opaque'],
  ["load data local infile 'f' into table a", 'LOAD a: write'],
  ['begin not atomic delete from a; commit; end', 'BEGIN: opaque?'],
  ['start replica', 'BEGIN: opaque'],
])('reads %s of MySQL', (sql, expected) => {
  expect(read(sql, mysqlDialect)).toBe(expected);
});

it.each([
  ['sleep', 'mysql'],
  ['json_insert', 'mysql'],
  ['match', 'mysql'],
  ['encode', 'postgres'],
  ['copy', 'postgres'],
  ['json_each', 'postgres'],
  ['jsonb_insert', 'postgres'],
  ['pg_catalog.lower', 'postgres'],
  ['jsonb_remove', 'neither'],
  ['shop.lower', 'neither'],
])('takes %s for a built-in in %s alone', (name, owner) => {
  for (const dialect of [postgresDialect, mysqlDialect])
    expect(read(`select ${name}(1) from a`, dialect)).toBe(`SELECT a: read${dialect.name === owner ? '' : '?'}`);
});

it('ends a string at a backslash and a quote if MySQL has no escapes', () => {
  expect(read("select '\\'; commit", mysqlDialectWithoutEscapes)).toBe('SELECT: read; COMMIT: commit');
});

it('gives statements one shape if they differ only in values, rows and spelling', () => {
  const shapeOf = (sql: string): string => scriptOf(sql, postgresDialect).shape;
  const shape = shapeOf('insert into a (b, c) values ($1, $2)');
  expect(shapeOf("INSERT INTO a(b,c) /* trace 17 */ VALUES (-1.5, 'x'), (null, 'y')")).toBe(shape);
  expect(shapeOf(`insert into a (b, c) values ${"(1, 'x'), ".repeat(999)}(2, 'y')`)).toBe(shape);
  expect(shapeOf('insert into a (b, d) values ($1, $2)')).not.toBe(shape);
  expect(shapeOf('savepoint s1')).toBe(shapeOf('savepoint s2'));
});

it.each([
  [postgresDialect, "alter role ann with encrypted password E'hunter2'"],
  [postgresDialect, "do $$ begin create user ann password 'hunter2'; end $$"],
  [postgresDialect, "create subscription s connection 'postgres://ann:hunter2@db' publication p"],
  [postgresDialect, "select id from users where 'hunter2' = password"],
  [mysqlDialect, 'create user ann identified by "hunter2"'],
  [mysqlDialect, "change master to master_password = 'hunter2"],
])('keeps the password out of the path (%#)', (dialect, sql) => {
  expect(JSON.stringify(scriptOf(sql, dialect))).not.toContain('hunter2');
});

it('doubts the end of a query that it has seen only in part', () => {
  expect(scriptOf('select a from b', postgresDialect, true).statements).toMatchObject([{ isUncertain: true }]);
});

it('gives any text short names', async () => {
  const piece = fc.constantFrom(
    ...'with select from insert create table a ( ) , . ; \' " ` $$ /* */ -- \\ 1'.split(' '),
  );
  const hasShortNames = (pieces: readonly string[], dialect: Dialect): boolean =>
    scriptOf(pieces.join(' '), dialect).statements.every(({ name }) => name.length > 0 && name.length < 1000);
  const dialects = fc.constantFrom(postgresDialect, mysqlDialect);
  await fc.assert(fc.property(fc.array(piece, { maxLength: 40, size: 'max' }), dialects, hasShortNames));
});
