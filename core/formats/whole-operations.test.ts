import { describe, expect, it } from 'vitest';
import { type HistoryReading, parseHistory } from './read.ts';

const entry = { client: 0, op: 'write', value: 1 };
const read = (...entries: readonly object[]) => parseHistory(entries.map((one) => JSON.stringify(one)).join('\n'));
const events = (...entries: readonly object[]): readonly string[] =>
  read(...entries).operations.map(
    ({ time, process, type, f, value }) => `${time} ${process} ${type} ${f} ${JSON.stringify(value)}`,
  );

describe('an entry for a whole operation', () => {
  it.each([
    ['call', 'return'],
    ['start', 'end'],
    ['invoked_at', 'completed_at'],
    ['startTime', 'endTime'],
    [':invoke-time', ':complete-time'],
    ['start_ns', 'end_ns'],
  ])('is read as an invocation and a completion if its times are called %s and %s', (call, end) => {
    expect(events({ ...entry, [call]: 10, [end]: 20 })).toEqual(['10 0 invoke write 1', '20 0 ok write 1']);
  });

  it('is read from EDN, too', () => {
    const { operations } = parseHistory('{:process 0, :f :read, :value 3, :start 10, :end 20}');
    expect(operations.map(({ type, value }) => [type, value])).toEqual([
      ['invoke', null],
      ['ok', 3],
    ]);
  });

  it('takes its place by its times, whatever the order of the lines', () => {
    const { operations, lines, order } = read(
      { ...entry, call: 30, return: 40 },
      { ...entry, op: 'read', client: 1, call: 5, return: 35 },
    );
    expect(operations.map(({ f, type }) => `${f} ${type}`)).toEqual([
      'read invoke',
      'write invoke',
      'read ok',
      'write ok',
    ]);
    expect([lines, order]).toEqual([[2, 1, 2, 1], 'times']);
  });

  it.each<[string, object]>([
    ['ok', {}],
    ['ok', { type: 'ok' }],
    ['ok', { status: 'Success' }],
    ['ok', { status: 200 }],
    ['ok', { ok: true }],
    ['fail', { type: 'fail' }],
    ['fail', { outcome: 'failed' }],
    ['fail', { op: 'cas', value: [1, 2], ok: false }],
    ['info', { ok: false }],
    ['info', { status: 503 }],
    ['info', { error: 'timeout' }],
    ['info', { result: 'timeout' }],
  ])('ends as %s with %j', (type, fields) => {
    expect(read({ ...entry, call: 10, return: 20, ...fields }).operations[1]?.type).toBe(type);
  });

  it('has an unknown outcome if it has no time of return', () => {
    expect(events({ ...entry, call: 10, return: null, ok: true })).toEqual(['10 0 invoke write 1']);
  });

  it('may name its function in the field type, and its argument and result apart', () => {
    const cas = { client: 0, type: 'cas', args: [1, 2], result: false, call: 10, return: 20 };
    expect(events(cas)).toEqual(['10 0 invoke cas [1,2]', '20 0 ok cas false']);
  });

  it('is refused with its line if it returns before its call, has an unknown outcome word, or lacks the time of its call', () => {
    const good = { ...entry, call: 10, return: 20 };
    expect(() => read(good, { ...entry, call: 30, return: 29 })).toThrow(/Line 2: .*before/);
    expect(() => read(good, { ...good, status: 'purple' })).toThrow(/Line 2: .*outcome.*purple/);
    expect(() => read(good, entry)).toThrow(/Line 2: .*call/);
  });
});

describe('whole operations that overlap', () => {
  const at = (call: number, end: number | undefined, client?: number) => ({
    client,
    op: 'write',
    value: 1,
    call,
    return: end,
  });
  const processes = (...entries: readonly object[]) =>
    read(...entries).operations.map(({ process, type }) => `${process} ${type}`);

  it('get different clients if they name the same one or none', () => {
    const expected = ['0 invoke', '1 invoke', '0 ok', '1 ok'];
    expect(processes(at(10, 30, 0), at(20, 40, 0))).toEqual(expected);
    expect(processes(at(10, 30), at(20, 40))).toEqual(expected);
  });

  it('at one instant follow one another only if they have the same client', () => {
    expect(processes(at(10, 20, 0), at(20, 30, 0))).toEqual(['0 invoke', '0 ok', '0 invoke', '0 ok']);
    expect(new Set(read(at(10, 20), at(20, 30)).operations.map(({ process }) => process)).size).toBe(2);
  });

  it('follow no operation without a known outcome', () => {
    expect(processes(at(10, undefined, 0), at(20, 30, 0))).toEqual(['0 invoke', '1 invoke', '1 ok']);
  });
});

describe('whole operations whose times are all equal', () => {
  const at = (index: number | undefined, client: number, value: number) => ({
    index,
    client,
    op: 'write',
    value,
    call: 0,
    return: 0,
  });
  const timed = (list: Pick<HistoryReading, 'operations'> | undefined) =>
    list?.operations.map(({ time, value }) => [time, value].join(' '));

  it('have two orders: that of the index, and one in which they overlap', () => {
    const reading = read(at(1, 0, 8), at(0, 1, 7));
    expect([reading.order, timed(reading)]).toEqual(['index', ['0 7', '1 7', '2 8', '3 8']]);
    expect(timed(reading.byTimes)).toEqual(['0 7', '0 7', '0 8', '0 8']);
    expect(reading.warnings).toEqual([expect.stringContaining('--order recorded')]);
  });

  it('have the order of the lines if indexes are missing or repeat', () => {
    for (const index of [undefined, 0]) {
      const reading = read(at(index, 0, 8), at(0, 1, 7));
      expect([reading.order, timed(reading)]).toEqual(['lines', ['0 8', '1 8', '2 7', '3 7']]);
    }
  });

  it('follow the index if they have one client', () => {
    const reading = read(at(1, 0, 8), at(0, 0, 7));
    expect([timed(reading), reading.byTimes]).toEqual([['0 7', '0 7', '0 8', '0 8'], undefined]);
  });
});

describe('a cas that only says "ok": false', () => {
  const cas = { client: 0, op: 'cas', value: [5, 2], ok: false, call: 1, return: 2 };
  const later = { call: 3, return: 4 };

  it('has failed, and a note names the option that checks it', () => {
    const { operations, warnings } = read(cas);
    expect([operations[1]?.type, warnings]).toEqual(['fail', [expect.stringMatching(/line 1.*--failed-cas observe/)]]);
  });

  it.each([
    { ...entry, ...later, ok: false },
    { ...cas, ...later, ok: true, result: false },
  ])('has no known outcome if %j shows that the field is about the request', (other) => {
    const { operations, warnings } = read(cas, other);
    expect([operations[1]?.type, warnings]).toEqual(['info', [expect.stringContaining('line 2 shows')]]);
  });
});
