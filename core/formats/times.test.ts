import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const read = (name: string, ...times: readonly string[]) => {
  const lines = times.map((time) => `{"process":0,"type":"info","f":"x","value":0,"${name}":${time}}`);
  const { operations, warnings } = parseHistory(lines.join('\n'));
  return { times: operations.map(({ time }) => time), warnings };
};

describe('times', () => {
  it.each<[string, readonly string[], readonly number[]]>([
    ['seconds since 1970', ['1935833400.25', '1935833400.5'], [0, 250_000_000]],
    ['seconds since 1970', ['1935833400', '1935833402'], [0, 2_000_000_000]],
    ['milliseconds since 1970', ['1935833400250', '1935833400251'], [0, 1_000_000]],
    ['microseconds since 1970', ['1935833400250000', '1935833400250001'], [0, 1_000]],
    ['seconds', ['0.5', '1', '1.000001'], [500_000_000, 1_000_000_000, 1_000_001_000]],
    ['milliseconds', ['0.5', '20000'], [500_000, 20_000_000_000]],
  ])('that look like %s become nanoseconds, and a warning names the unit', (unit, written, expected) => {
    const { times, warnings } = read('time', ...written);
    expect(times).toEqual(expected);
    expect(warnings).toEqual([expect.stringMatching(new RegExp(`taken as ${unit}\\.`))]);
  });

  it.each<[string, readonly number[]]>([
    ['time_ms', [1_000_000, 2_000_000]],
    ['timestampMicros', [1_000, 2_000]],
    ['time (s)', [1_000_000_000, 2_000_000_000]],
    ['time_ns', [1, 2]],
  ])('in the field %s have the unit that it names', (name, expected) => {
    expect(read(name, '1', '2')).toEqual({ times: expected, warnings: [] });
  });

  it.each([
    ['4/5/2031 11:59:59 AM', '4/5/2031 12:00:00 PM'],
    ['04.05.2031 23:59:59', '05.05.2031 0:00:00'],
    ['31/05/2031 09:59:59', '31/05/2031 10:00:00'],
    ['9:59:59.000', '10:00:00.000'],
  ])('can be written as spreadsheets do: %s', (first, second) => {
    expect(read('time', JSON.stringify(first), JSON.stringify(second))).toEqual({ times: [0, 1e9], warnings: [] });
  });

  it('that are whole numbers are nanoseconds since the start of a run, also if one of them could be seconds since 1970', () => {
    expect(read('time', '0', '1935833400').times).toEqual([0, 1935833400]);
  });

  it('stay different and in their order, however close they are', () => {
    expect(read('time', '1935833400.123456789', '1935833400.123456790', '1935833400.1234567901').times).toEqual([
      0, 1, 2,
    ]);
    expect(
      read('time', '0.5', '0.50000000000001', '0.50000000000002', '0.50000000000002').times.map((time) => time - 5e8),
    ).toEqual([0, 1, 2, 2]);
  });
});

it('seconds since 1970 keep their nanoseconds in EDN', () => {
  const lines = ['1935833400.000000001', '1935833400.000000004'].map(
    (time) => `{:process 0, :type :info, :f :x, :time ${time}}`,
  );
  expect(parseHistory(lines.join('\n')).operations.map(({ time }) => time)).toEqual([0, 3]);
});
