import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { READ, type TransactionTable, WRITE } from '../../history/transactions/table.ts';
import { EntryReader } from './entries.ts';
import { readTransactions } from './index.ts';
import { holdsTransactions } from './recognise.ts';

const directory = mkdtempSync(path.join(tmpdir(), 'transactions-'));
afterAll(() => rmSync(directory, { recursive: true }));
let files = 0;

function fileWith(content: string | Buffer): string {
  const file = path.join(directory, `history-${files++}`);
  writeFileSync(file, content);
  return file;
}

/** What each transaction did, in a short form. */
function shown(table: TransactionTable): readonly string[] {
  const { count, firstOperation, operationCount, kind, key, value, keys, values, versions, status } = table;
  return Array.from({ length: count }, (_, transaction) => {
    const first = firstOperation[transaction] as number;
    const operations = Array.from({ length: operationCount[transaction] as number }, (_unused, at) => {
      const name = keys.nameOf(key[first + at] as number);
      const code = value[first + at] as number;
      if (kind[first + at] === WRITE) return `${name}:=${values.textOf(code)}`;
      expect(kind[first + at]).toBe(READ);
      const start = versions.startOf(key[first + at] as number);
      return `${name}=${table.model === 'rw-register' ? values.textOf(code) : code < 0 ? code : `[${versions.elements.subarray(start, start + code)}]`}`;
    });
    return `${['ok', 'info', 'fail'][status[transaction] as number]} ${operations.join(' ')}`;
  });
}

const edn = `; a comment
{:index 0, :type :invoke, :process 0, :f :txn, :value [[:append :x 1] [:r 5 nil]]}
{:index 1, :type :info, :process :nemesis, :f :start, :value {:n1 #{:n2}}}
{:index 2, :type :invoke, :process 1, :f :txn, :value [[:r :x nil]]}
{:index 3, :type :ok, :process 0, :f :txn, :value [[:append :x 1] [:r 5 nil]], :error [:odd "\\"]}"]}
{:index 4, :type :ok, :process 1, :f :txn, :value [[:r :x [1]]]}
{:index 5, :type :invoke, :process 1, :f :txn, :value [[:append 5 2]]}
{:index 6, :type :fail, :process 1, :f :txn, :value [[:append 5 2]], :error :conflict}
`;
const read = ['ok x:=1 5=-1', 'ok x=[1]', 'fail 5:=2'];

describe('a history of transactions', () => {
  it.each([
    ['one map a line', edn],
    ['one vector of maps', `[${edn.replace('; a comment', '')}]`],
    ['the tagged maps of newer Jepsen versions', edn.replaceAll(/^\{/gm, '#jepsen.history.Op{')],
    ['a compressed file', gzipSync(edn)],
  ])('is read from EDN as %s', async (_, content) => {
    const { table, format } = await readTransactions(fileWith(content));
    expect(format).toBe('elle-edn');
    expect(shown(table)).toEqual(read);
  });

  it.each([
    ['lines', (lines: string[]) => lines.join('\n')],
    ['one array', (lines: string[]) => `[${lines.join(',\n')}]`],
    [
      'an indented array',
      (lines: string[]) =>
        JSON.stringify(
          lines.map((line) => JSON.parse(line)),
          undefined,
          2,
        ),
    ],
  ])('is read from JSON as %s', async (_, written) => {
    const entry = (process: number, type: string, value: unknown): string =>
      JSON.stringify({ process, type, f: 'txn', value });
    const lines = [
      entry(0, 'invoke', [
        ['w', 'a "b"', -3],
        ['r', 2, null],
      ]),
      entry(0, 'ok', [
        ['w', 'a "b"', -3],
        ['r', 2, 'text'],
      ]),
    ];
    const { table, format } = await readTransactions(fileWith(written(lines)));
    expect(format).toBe('elle-json');
    expect(shown(table)).toEqual(['ok a \\"b\\":=-3 2="text"']);
  });

  it('is read alike wherever a part of the file ends', () => {
    const bytes = Buffer.from(edn);
    for (let cut = 1; cut < bytes.length; cut++) {
      const reader = new EntryReader(false);
      const first = Buffer.concat([bytes.subarray(0, cut), Buffer.from('\0')]);
      const done = reader.read(first, cut, false);
      const rest = Buffer.concat([bytes.subarray(done), Buffer.from('\0')]);
      reader.read(rest, rest.length - 1, true);
      expect(shown(reader.recorder.table), `cut at ${cut}`).toEqual(read);
      expect([...reader.recorder.table.invocationPlace.subarray(0, 3)]).toEqual([2, 4, 7]);
    }
  });

  it('is read from the text formats of Plume and AWDIT, in which every key starts at 0', async () => {
    const plume = await readTransactions(fileWith('w(1,5,0,0)\nr(2,0,0,0)\nw(1,6,1,-1)\nr(1,5,1,3)\n'));
    expect([plume.format, plume.table.initial, plume.table.hasTimes]).toEqual(['plume', 0, false]);
    expect(shown(plume.table)).toEqual(['ok 1:=5 2=0', 'fail 1:=6', 'ok 1=5']);
    const awdit = await readTransactions(fileWith('w 1 5\n-----\nr 1 5\n=====\nr 1 0\n'));
    expect(shown(awdit.table)).toEqual(['ok 1:=5', 'ok 1=5', 'ok 1=0']);
    expect([...awdit.table.client.subarray(0, 3)]).toEqual([0, 0, 1]);
  });

  it('is recognised by its beginning', async () => {
    expect(await holdsTransactions(fileWith(edn))).toBe(true);
    expect(await holdsTransactions(fileWith(gzipSync(edn)))).toBe(true);
    expect(await holdsTransactions(fileWith('{"index":0,"process":1,"type":"invoke","f":"cas","value":[1,2]}\n'))).toBe(
      false,
    );
    expect(await holdsTransactions(fileWith(''))).toBe(false);
  });

  it('is used up to a last entry that breaks off', async () => {
    const { table } = await readTransactions(fileWith(edn.slice(0, -40)));
    expect(shown(table)).toEqual([...read.slice(0, 2), 'info 5:=2']);
    expect(table.problems).toEqual([{ line: 8, message: expect.stringContaining('breaks off') }]);
  });

  it.each([
    '{:process 0, :type :invoke, :f :txn, :value [[:append 1 1]]}\n',
    '{"process":0,"type":"invoke","f":"txn","value":[["append",1,1]]}\n',
  ])('is refused if an entry before the last one lacks its closing bracket: %s', async (entry) => {
    await expect(readTransactions(fileWith(entry + entry.replace('}', '') + entry))).rejects.toThrow(
      /Line 2: .*never ends/,
    );
  });

  const invocation = '{:process 0, :type :invoke, :f :txn, :value [[:append 1 1]]}\n';
  it.each([
    [
      'a completion without an invocation',
      `${invocation}{:process 1, :type :ok, :f :txn, :value [[:r 1 [1]]]}`,
      /^Line 2: expected every completion to follow an invocation/,
    ],
    [
      'an unknown function',
      `${invocation}{:process 1, :type :invoke, :f :txn, :value [[:incr 1 1]]}`,
      /^Line 2: expected a transaction such as .* got "the function incr"/,
    ],
    [
      'an unknown type',
      `${invocation}{:process 1, :type :done, :f :txn, :value []}`,
      /^Line 2: expected a type: invoke, ok, fail or info, got "done"/,
    ],
    [
      'an index that goes back',
      `{:index 4 :type :invoke :value [[:append 1 1]]}\n{:index 3 :type :ok :value [[:append 1 1]]}`,
      /^Line 2: expected an index above 4, got "3"/,
    ],
    [
      'other text between the entries',
      `${invocation}done\n`,
      /^Line 2: expected an operation, that is a map, got "done"/,
    ],
  ])('is refused with the line of %s', async (_, content, message) => {
    await expect(readTransactions(fileWith(content))).rejects.toThrow(message);
  });
});
