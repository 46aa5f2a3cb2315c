import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const json = '{"process":0,"type":"invoke","f":"read"}';
const edn = '{:process 0, :type :invoke, :f :read}';
const logged = (text: string): string =>
  `2031-05-04 11:00:00,000\tINFO\t[worker 0] jepsen.util: ${text.replaceAll(' ', '\t')}`;
const titles = 'process,type,f,value';

describe('a last entry that is cut at any character is left out, and the first warning says so', () => {
  it.each([
    [
      'JSON lines',
      `${json}\n`,
      String.raw`{"process":0, "type":"ok","f":"read","value":[-1.5e3,true,null,{"a":"\u00e9\""}]}`,
    ],
    [
      'a JSON array',
      `[${json},\n`,
      JSON.stringify({ process: 0, type: 'ok', f: 'read', value: [1, 'a'] }, undefined, 1),
    ],
    ['EDN', `${edn}\n`, String.raw`#op{:process 0, :type :ok, :f :read, :value [#{1} "\u00e9\"" {:a nil} #_2 \a]}`],
    [
      'EDN over several lines',
      `[${edn.replace(',', '\n')} `,
      '{:process 0,\n :type :ok,\n :f :read,\n :value\n {:a 1}}',
    ],
    ['a log', `${logged('0 :invoke :read nil')}\n`, logged('0 :ok :read nil')],
    ['a log with a pair', `${logged('0 :invoke :read nil')}\n`, logged('0 :ok :read [1 "a"]')],
    ['a table', 'process,value,type,f,error\n', '0,"a,b",invoke,write,'],
  ])('in %s', (_, before, last) => {
    const count = parseHistory(before).operations.length;
    for (let length = 1; length < last.length; length++) {
      // Without its last line end, this is a comment.
      if (last.slice(0, length) === '#') continue;
      const { operations, tornLine, warnings } = parseHistory(`Title\n${before}${last.slice(0, length)}`);
      expect([operations.length, tornLine, warnings[0]], last.slice(0, length)).toEqual([
        count,
        3,
        expect.stringMatching(/line 3/i),
      ]);
    }
    expect(parseHistory(before + last).operations).toHaveLength(count + 1);
  });

  it('also if zeros follow it', () => {
    for (const entry of [json, edn]) expect(parseHistory(`${entry}\n${entry.slice(0, 20)}\0\0\0`).tornLine).toBe(2);
  });
});

describe('an entry that lacks a bracket or a quote is refused', () => {
  it.each([
    '{:process 0, :type :ok, :f :read, :value 1',
    '{:process 0, :type :ok, :f :read, :value',
    '{:process 0, :type :ok, :f :read, :value [1 2}',
    '{:process 0, :type :ok, :f :read, :value "a}',
    '{:process 0, :ty',
  ])('before other entries of EDN: %s', (broken) => {
    for (const first of [edn, edn.replace(', ', '\n')])
      for (const gap of ['\n', ' '])
        for (const end of ['', '\n'])
          expect(() => parseHistory(`${first}\n${broken}${gap}${edn}${end}`)).toThrow(/Line [23]: /);
  });

  it.each([
    `${json}\n{"process":0,"type":"ok,"f":"read","value":1}`,
    `${json}\n{"process":0,"type":"ok","f":"read","value":"a}`,
    `${json}\n{"process":0,"type":"ok","f":"read","value":[1}`,
    `[${json},\n{"process":0,"type":"ok","f":"read",\n${json}`,
    `${edn}\n{:process 0, :type :ok, :f :read, :value "a}`,
    `${edn}\n{:process 0, :type :ok, :f :read, :value 1\n`,
    `${logged('0 :invoke :read nil')}\n${logged('0 :ok :read [1}')}`,
  ])('at the end of the file: %j', (text) => {
    expect(() => parseHistory(text)).toThrow(/Line 2: /);
  });
});

describe('a value at the very end of a log or a table', () => {
  const texts = (written: string, read: string): readonly string[] => [
    `${logged(`0 :invoke :write ${written}`)}\n${logged(`1 :ok :read ${read}`)}`,
    `${titles}\n0,invoke,write,${written}\n1,ok,read,${read}`,
  ];

  it.each([
    ['foo', 'foo'],
    ['foo', 'bar'],
    ['n', 'n'],
  ])('counts: %s was written, and %s is read', (written, read) => {
    for (const text of texts(written, read))
      expect(parseHistory(text)).toMatchObject({ operations: [{}, { value: read }], warnings: [] });
  });

  it.each([
    ['foo', 'fo'],
    ['12', '1'],
  ])('is refused if it is only the beginning of %s, unless a line end follows', (written, read) => {
    for (const text of texts(written, read)) {
      expect(() => parseHistory(text)).toThrow(/expected a line end.*may be the beginning/);
      for (const end of ['\n', '\r']) expect(parseHistory(text + end).operations).toHaveLength(2);
    }
  });
});

describe('a last row without its last cells and without a line end', () => {
  const table = (...rows: readonly string[]): string => [titles, ...rows].join('\n');

  it('is left out if all other rows have all cells', () => {
    expect(parseHistory(table('0,invoke,read,', '0,ok,read'))).toMatchObject({ lines: [2], tornLine: 3 });
  });

  it('counts if an earlier row of its kind looks the same, and is refused if only other rows are short', () => {
    expect(parseHistory(table('0,invoke,read', '0,ok,read', '0,invoke,read', '0,ok,read')).lines).toHaveLength(4);
    expect(() => parseHistory(table('0,invoke,read', '0,ok,read'))).toThrow(/Line 3: expected 4 cells or a line end/);
  });

  it('counts with a warning if its value is empty, or if only the return of a whole operation is missing', () => {
    expect(parseHistory(table('0,invoke,read,', '0,ok,read,'))).toMatchObject({
      lines: [2, 3],
      warnings: [expect.stringContaining('no value')],
    });
    const { operations, warnings } = parseHistory('client,op,value,start,end\n0,write,1,0,1\n1,write,2,4');
    expect([operations[2]?.value, warnings[0]]).toEqual([2, expect.stringContaining('no known outcome')]);
  });
});

it('an entry that breaks off within an exception of Jepsen is torn', () => {
  const invoked = '{:type :invoke, :f :write, :value 2, :process 0}';
  expect(
    parseHistory(`${invoked}\n{:type :info, :f :write, :process 0, :exception {:via [{:type java.io.IOException, :me`)
      .tornLine,
  ).toBe(2);
});

it('a value is whole if another cell follows it', () => {
  const rows = [
    'process,type,f,value,time',
    '0,invoke,write,21,5',
    '0,ok,write,21,6',
    '1,invoke,read,,7',
    '1,ok,read,2,12',
  ];
  expect(parseHistory(rows.join('\n')).operations).toHaveLength(4);
});
