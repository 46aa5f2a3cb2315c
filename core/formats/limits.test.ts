import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const first = '{"process":0,"type":"invoke","f":"write","value":0}';
const withValue = (value: string): string => `${first}\n{"process":0,"type":"ok","f":"write","value":${value}}`;
const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

describe('a value', () => {
  it('may be nested 499 deep in its entry, and is refused with its line if it is deeper', () => {
    expect(parseHistory(withValue(nested(499))).operations).toHaveLength(2);
    for (const depth of [500, 5_000, 200_000])
      expect(() => parseHistory(withValue(nested(depth)))).toThrow(/Line 2: .*nested at most 500 deep/);
    expect(() => parseHistory(`{:process 0 :type :invoke :f :write :value ${nested(5_000)}}`)).toThrow(
      /Line 1: .*nested/,
    );
    expect(() => parseHistory(`0 :invoke :write 1\n0 :ok :write ${nested(5_000)}`)).toThrow(/Line 2: .*nested/);
  });

  it('may contain any number of brackets in its text', () => {
    expect(parseHistory(withValue(JSON.stringify('[{"'.repeat(2_000)))).operations).toHaveLength(2);
  });
});

describe('an entry that never ends', () => {
  it.each([
    ['a line', `${first}\n`],
    ['a form', '{:process 0 :type :invoke :f :write :value 0}\n{:process 0 :value '],
  ])('is refused after 64 MB, with the line of its beginning: %s', (_, beginning) => {
    expect(() => parseHistory(`${beginning}"${'a'.repeat(65 * 1024 * 1024)}`)).toThrow(/Line 2: .*64 MB/);
  });
});

describe('a file that is no text', () => {
  it.each([
    ['JEPSEN\0\0\0\u0001\0\0', /Jepsen.*history\.edn/],
    ['PK\u0003\u0004\u0014\0\u0006\0', /spreadsheet.*CSV/],
    ['SQLite format 3\0\u0010\0', /SQLite/],
    ['‰PNG\r\n\u001a\n\0\0\0\rIHDR', /binary/],
  ])('is refused: %j', (text, message) => {
    expect(() => parseHistory(text)).toThrow(message);
  });
});

describe('a number', () => {
  const digits = (count: number): string => '7'.repeat(count);
  const edn = (fields: string): string => `{:process 0 :type :invoke :f :write ${fields}}\n`;

  it('may have 1000 digits, and a text may have more', () => {
    expect(parseHistory(edn(`:value [${digits(1000)} "${digits(5000)}"]`)).operations[0]?.value).toEqual([
      digits(1000),
      digits(5000),
    ]);
  });

  it.each([
    ['a value in EDN', edn(`:value ${digits(1001)}`)],
    ['a time as text in EDN', edn(`:time "${digits(1001)}"`)],
    ['a time in JSON', `{"process":0,"type":"invoke","f":"read","time":${digits(1001)}}`],
    ['a fraction in a table', `time,process,type,f\n0.${digits(1001)},0,invoke,read\n`],
  ])('is refused if it has more: %s', (_, text) => {
    expect(() => parseHistory(text)).toThrow(/Line \d: .*at most 1000 digits/);
  });
});

it.each([
  ['tags', `${'#a '.repeat(50_000)}1`],
  ['discarded forms', `${'#_'.repeat(50_000)}${'1 '.repeat(50_001)}`],
  ['brackets after a comment with closing ones', `; ${']'.repeat(50_000)}\n${nested(50_000)}`],
])('EDN is refused before the stack runs out: %s', (_, value) => {
  expect(() => parseHistory(`{:process 0 :type :invoke :f :write :value ${value}}\n`)).toThrow(
    /nested at most 500 deep/,
  );
});
