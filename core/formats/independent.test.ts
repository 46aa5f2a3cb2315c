import { describe, expect, it } from 'vitest';
import { looksIndependent, splitIndependent } from './independent.ts';
import { HistoryFormatError, parseHistory } from './index.ts';

const edn = `
{:process 0, :type :invoke, :f :write, :value [:x 1]}
{:process 1, :type :invoke, :f :read, :value [:y nil]}
{:process 0, :type :ok, :f :write, :value [:x 1]}
{:process :nemesis, :type :info, :f :start, :value "cut"}
{:process 1, :type :ok, :f :read, :value [:y nil]}
{:process 2, :type :invoke, :f :cas, :value [:x [1 2]]}
{:process 2, :type :info, :f :cas, :value nil, :error :timed-out}
`;

describe('a history of independent keys', () => {
  it('is recognised by its reads, which are invoked with a key and null', () => {
    expect(looksIndependent(parseHistory(edn).operations)).toBe(true);
  });

  it('is split into keys and values', () => {
    const { operations } = splitIndependent(parseHistory(edn));
    expect(operations.map(({ key, value }) => [key, value])).toEqual([
      ['x', 1],
      ['y', null],
      ['x', 1],
      [undefined, 'cut'],
      ['y', null],
      ['x', [1, 2]],
      [undefined, null],
    ]);
  });

  it('is recognised if its values have versions', () => {
    const text =
      '{:process 0, :type :invoke, :f :write, :value [:x [nil 3]]} {:process 1, :type :invoke, :f :read, :value [:x [nil nil]]}';
    expect(looksIndependent(parseHistory(text).operations)).toBe(true);
  });

  it.each([
    [
      'a read names no key',
      '{:process 0, :type :invoke, :f :write, :value [nil 3]} {:process 1, :type :invoke, :f :read, :value [nil nil]}',
    ],
    [
      'reads have no input',
      '{:process 0, :type :invoke, :f :cas, :value [1 2]} {:process 1, :type :invoke, :f :read, :value nil}',
    ],
    ['there are no reads', '{:process 0, :type :invoke, :f :cas, :value [1 2]}'],
    ['a read is invoked with a value', '{:process 0, :type :invoke, :f :read, :value [1 2]}'],
    [
      'a value is not a pair',
      '{:process 0, :type :invoke, :f :read, :value [1 nil]} {:process 1, :type :invoke, :f :write, :value 2}',
    ],
    ['operations already have keys', '{:process 0, :type :invoke, :f :read, :value [1 nil], :key "a"}'],
    ['there are no client operations', '{:process :nemesis, :type :info, :f :start, :value nil}'],
  ])('is not recognised if %s', (_, text) => {
    expect(looksIndependent(parseHistory(text).operations)).toBe(false);
  });

  it('keeps keys different if only their text is the same', () => {
    const text = ['1', '"1"', ':a', '[1 2]', '"[1,2]"', 'true', '"true"', 'nil']
      .map((key) => `{:process 0, :type :info, :f :read, :value [${key} nil]}`)
      .join('\n');
    const keys = splitIndependent(parseHistory(text)).operations.map(({ key }) => key);
    expect(new Set(keys).size).toBe(8);
    expect(keys[2]).toBe('a');
  });

  it('is rejected with the line number of an invocation without a key', () => {
    const text =
      '{:process 0, :type :invoke, :f :read, :value [1 nil]}\n{:process 1, :type :invoke, :f :write, :value 2}';
    expect(() => splitIndependent(parseHistory(text))).toThrow(HistoryFormatError);
    expect(() => splitIndependent(parseHistory(text))).toThrow('Line 2: expected a value [key value], got 2');
  });
});
