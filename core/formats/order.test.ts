import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

type Event = readonly [process: number | 'nemesis', f: string, fields?: Readonly<Record<string, number>>];

/** The functions name the events, so that the order can be read. */
const read = (...events: readonly Event[]) => {
  const lines = events.map(([process, f, fields]) => JSON.stringify({ process, f, type: 'ok', ...fields }));
  const { order, operations, byTimes, warnings, lines: places } = parseHistory(`${lines.join('\n')}\n`);
  const names = operations.map((operation) => operation.f).join('');
  return {
    order,
    names,
    times: operations.map(({ time }) => time),
    places,
    byTimes: byTimes?.operations.map(({ f }) => f).join(''),
    warnings,
  };
};

describe('the order of the events', () => {
  it('is that of the lines if there are no times and no indexes, or if all times are equal', () => {
    expect(read([0, 'a'], [1, 'b'])).toMatchObject({ order: 'lines', names: 'ab', times: [0, 1] });
    expect(read([0, 'a', { time: 7 }], [1, 'b', { time: 7 }])).toMatchObject({
      order: 'lines',
      names: 'ab',
      times: [0, 1],
    });
  });

  it('is that of the index, even if the lines have another order', () => {
    expect(read([0, 'b', { index: 5 }], [1, 'a', { index: 2 }])).toMatchObject({
      order: 'index',
      names: 'ab',
      times: [0, 1],
      places: [2, 1],
    });
  });

  it('is that of the index if some times are equal, and these times are made different', () => {
    const events = [0, 1, 2, 3].map(
      (index) => [index, 'abcd'[index] ?? '', { index, time: [5, 9, 9, 9][index] ?? 0 }] as const,
    );
    expect(read(...events)).toMatchObject({ order: 'index', times: [5, 9, 10, 11] });
  });

  it('is that of the times if there is no index, and equal times stay equal', () => {
    expect(read([0, 'a', { time: 5 }], [1, 'b', { time: 9 }], [2, 'c', { time: 9 }])).toMatchObject({
      order: 'times',
      times: [5, 9, 9],
    });
  });

  it('is that of the times if the lines of each client stand together', () => {
    const { warnings, ...found } = read(
      [0, 'a', { time: 1 }],
      [0, 'c', { time: 8 }],
      [1, 'b', { time: 3 }],
      [1, 'd', { time: 9 }],
    );
    expect(found).toMatchObject({ order: 'times', names: 'abcd', places: [1, 3, 2, 4], byTimes: undefined });
    expect(warnings).toEqual([expect.stringContaining('from their times alone')]);
  });

  it('is unknown if times go backwards, so the result has both possible orders', () => {
    const { warnings, ...found } = read(
      [0, 'a', { time: 4 }],
      [1, 'b', { time: 9 }],
      [0, 'c', { time: 8 }],
      [1, 'd', { time: 9 }],
    );
    expect(found).toMatchObject({ order: 'lines', names: 'abcd', times: [0, 1, 2, 3], byTimes: 'acbd' });
    expect(warnings).toEqual([expect.stringContaining('Times go backwards on line 3')]);
  });

  it('keeps the events of a client in their order if its clock steps back', () => {
    expect(
      read([0, 'a', { time: 9 }], [1, 'b', { time: 10 }], [0, 'c', { time: 2 }], [1, 'd', { time: 12 }]).byTimes,
    ).toBe('acbd');
  });

  it('ignores the times of the nemesis', () => {
    expect(read([0, 'a', { time: 5 }], ['nemesis', 'b', { time: 1 }], [1, 'c', { time: 6 }])).toMatchObject({
      order: 'times',
      warnings: [],
    });
  });

  it('is that of the lines if an index occurs twice, and each event then gets a new index', () => {
    expect(read([0, 'a', { index: 1 }], [1, 'b', { index: 1 }])).toMatchObject({ order: 'lines', names: 'ab' });
  });
});
