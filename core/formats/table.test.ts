import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const read = (...lines: readonly string[]) => parseHistory(lines.join('\r\n'));

describe('a table', () => {
  it('may have commas, semicolons or tabs, quotes, a byte-order mark, empty cells and empty rows', () => {
    const expected = [
      { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', value: { a: 1 } },
      { index: 1, time: 10, process: 1, type: 'invoke', f: 'read', value: null },
    ];
    expect(
      read('\uFEFFtime,process,type,f,value', '0,0,invoke,write,"{""a"":1}"', ',,,,', '10,1,invoke,read,').operations,
    ).toEqual(expected);
    expect(
      read('"Time";"Client";"Type";"Op";"Value"', '0;0;Invoke;write;{"a":1}', '10;1;Invoke;read', '').operations,
    ).toEqual(expected);
    expect(
      read('f\ttype\tprocess\tvalue\ttime', 'write\tinvoke\t0\t{"a":1}\t0', 'read\tinvoke\t1\t\t10').operations,
    ).toEqual(expected);
  });

  it.each<[string, unknown]>([
    ['7', 7],
    ['1.0', 1],
    ['"[1,2]"', [1, 2]],
    ['[1 2]', [1, 2]],
    ['TRUE', true],
    ['nil', null],
    ['abc', 'abc'],
    ['12e5', '12e5'],
    ['007', '007'],
    ['9007199254740993', '9007199254740993'],
    ['"two\r\nlines"', 'two\nlines'],
  ])('has the cell %s as a value', (cell, value) => {
    const { operations, lines } = read('type,f,process,value', `ok,read,0,${cell}`, 'ok,read,0,1');
    expect(operations.map((operation) => operation.value)).toEqual([value, 1]);
    expect(lines).toEqual([2, cell.includes('\n') ? 4 : 3]);
  });

  it('may have a title above it, whole operations, and a comma before the fraction of its times', () => {
    const { operations, lines } = read('Checkout, 4 May', '', 'op;value;start (ms);end (ms)', 'write;1;0,5;1,5');
    expect(operations.map(({ type, time }) => [type, time])).toEqual([
      ['invoke', 500_000],
      ['ok', 1_500_000],
    ]);
    expect(lines).toEqual([4, 4]);
  });

  it('may have lines that end with a carriage return alone', () => {
    const { operations, lines } = parseHistory('type,f,process,value\rok,read,0,1\rok,read,0,2\r');
    expect([operations.map(({ value }) => value), lines]).toEqual([
      [1, 2],
      [2, 3],
    ]);
  });

  it('is refused if a spreadsheet left out digits of a value, because different values may then look the same', () => {
    expect(() => read('type,f,process,value', 'ok,read,0,1.23457E+11')).toThrow(
      /Line 2: expected the whole value, got 1.23457E\+11/,
    );
  });

  it('is refused with the line of a row that has too many cells, or of a quote that never ends', () => {
    const head = 'type,f,process,value';
    expect(() => read(head, 'ok,read,0,1', 'ok,cas,0,[1,2]')).toThrow(/Line 3: expected 4 cells.*needs quotes/);
    expect(() => read(head, 'ok,read,0,1', 'ok,read,0,"1', 'ok,read,0,1')).toThrow(/Line 3: .*quote/);
  });
});
