import { describe, expect, it } from 'vitest';
import type { HistoryFormat } from '../beginning.ts';
import { type HistoryReading, parseHistory } from '../read.ts';

/** The first entry of a client decides how the others are read. */
const firstEntries: Readonly<Record<HistoryFormat, string>> = {
  jsonl: '{"process":0,"type":"invoke","f":"read","value":null}',
  edn: '{:process 0, :type :invoke, :f :read, :value nil}',
  'jepsen-log': 'INFO  jepsen.util - 0 :invoke :read nil',
};

/** The full parser reads an entry with this space. `FastEntryReader` doesn't take it. */
const withSpace = (entry: string, format: HistoryFormat): string =>
  format === 'edn' ? entry.replace('{', '{ ') : `${entry} `;

function read(entry: string, format: HistoryFormat, before = firstEntries[format]): HistoryReading | string {
  try {
    return parseHistory(`\n${before}\n${entry}\n${entry}\n`, format);
  } catch (error) {
    return (error as Error).message.replace(/, got .*/, '');
  }
}

const inAllFormats = String.raw`
  0 ¦ -0 ¦ -7 ¦ 007 ¦ +1 ¦ 1.0 ¦ 1e3 ¦ 12N ¦ 3M ¦ 1/2 ¦ - ¦ - 1 ¦ 0.1 ¦ 1. ¦ 1.e3 ¦ 1.5e3 ¦ 1.5M ¦ 1.2.3 ¦ -2.50 ¦ -0.5 ¦ 00.5 ¦
  1700000000.123456 ¦ 1700000000.1234567 ¦ 9999999999.999999 ¦ 0.00000000000001 ¦ 0.0000000000000000000000001 ¦ 4.35 ¦ 123456789012345 ¦ 1234567890123456 ¦ 12345678901234567890 ¦
  null ¦ nil ¦ true ¦ false ¦ nullx ¦ nilx ¦ True ¦ NaN ¦ ##NaN ¦ :a ¦ :a/b ¦ :a-b? ¦ : ¦ a ¦ a-1 ¦ \a ¦ "a":1 ¦
  "" ¦ "a" ¦ "é" ¦ "a\n" ¦ "\u0061" ¦ "a	b" ¦ "a""b" ¦ "nil" ¦ "1" ¦ "{" ¦ "]" ¦ "a ¦ "a text of more than forty characters, which are many" ¦
  {} ¦ {"a":1} ¦ {:a 1} ¦ #{2 1} ¦ #x [1] ¦ (1 2) ¦ [] ¦ [1] ¦ [1,2] ¦ [1, 2] ¦ [1 2] ¦ [1  2] ¦ [1,2,3] ¦ [1 2 3] ¦ [1,] ¦ [,1] ¦ [1,,2] ¦ [1 ] ¦ [ 1] ¦
  [1 ,2] ¦ [1[2]] ¦ [[1,"a"],[null]] ¦ [[1 :a] [nil]] ¦ [1 ¦ ] ¦ [1,2 ¦ [1;2] ¦ [1 #_2]`;
const values: readonly string[] = [
  '',
  `${'['.repeat(30)}${']'.repeat(30)}`,
  ...inAllFormats.split('¦').map((value) => value.trim()),
];

const fields = 'index time process type f value key node intended error call output Value other'.split(' ');

const beginnings = [
  'INFO  jepsen.util - 1',
  'INFO - x1',
  'INFO\t1',
  'a :b 1',
  '1',
  '  1',
  'INFO - :nemesis',
  'INFO -',
  'INFO 2 :ok 1',
];

describe('an entry that is read without the full parser', () => {
  it.each(['jsonl', 'edn'] as const)('means the same, whichever value a field has, in %s', (format) => {
    for (const field of fields) {
      for (const value of values) {
        const entry =
          format === 'edn'
            ? `{:process 1, :type :invoke, :f :write, :value 3, :${field} ${value}}`
            : `{"process":1,"type":"invoke","f":"write","value":3,"${field}":${value}}`;
        expect(read(entry, format), entry).toStrictEqual(read(withSpace(entry, format), format));
      }
    }
  });

  it.each(['', ' '])('means the same if it has the fields of the entries before it, with %j after commas', (space) => {
    const usual = {
      f: '"write"',
      value: '3',
      key: '"k"',
      index: '1',
      time: '2',
      type: '"invoke"',
      node: '"n1"',
      process: '4',
      intended: '5',
    };
    const written = (entry: object): string =>
      `{${Object.entries(entry)
        .map(([name, value]) => `"${name}":${space}${value}`)
        .join(`,${space}`)}}`;
    const before = `${written(usual)}\n${written(usual)}`;
    for (const field of Object.keys(usual)) {
      for (const value of [...values, '"ok"', '"nemesis"']) {
        const entry = written({ ...usual, [field]: value });
        expect(read(entry, 'jsonl', before), entry).toStrictEqual(read(withSpace(entry, 'jsonl'), 'jsonl', before));
      }
    }
  });

  it.each(['invoke', 'ok', 'fail', 'info', 'other'])('means the same, whichever value is logged for %s', (type) => {
    for (const beginning of beginnings) {
      for (const value of [
        ...values,
        '[3 0] :timed-out',
        'nil "no answer"',
        ':timed-out',
        ':not-found',
        ':a/b',
        ':1',
        ':',
        '::a',
        ':a b',
      ]) {
        const entry = `${beginning}\t:${type}\t:write\t${value}`;
        expect(read(entry, 'jepsen-log'), entry).toStrictEqual(read(withSpace(entry, 'jepsen-log'), 'jepsen-log'));
      }
    }
  });

  it('may end with a return', () => {
    const entry = '{"process":1,"type":"invoke","f":"write","value":3}';
    expect(read(`${entry}\r`, 'jsonl')).toStrictEqual(read(entry, 'jsonl'));
  });

  it('keeps its line', () => {
    const entry = '{"process":1,"type":"ok","f":"write","value":3}';
    expect(parseHistory(`\n${firstEntries.jsonl}\n\n${entry}\n{}\n`.replace('{}', ' ') + entry).lines).toEqual([
      2, 4, 6,
    ]);
  });
});
