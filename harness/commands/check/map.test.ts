import { describe, expect, it } from 'vitest';
import type { EntryMap, MappedEvent, MappedOperation } from '../../../core/formats/mapped/operations.ts';
import { checkText, eventsOf } from './test-support/check-text.ts';

type Row = Readonly<Record<'who' | 'did' | 'n' | 't0' | 't1', string | number>>;

const fromRow = ({ who, did, n, t0, t1 }: Row): MappedOperation => ({
  process: who,
  type: 'ok',
  f: did === 'W' ? 'write' : 'read',
  input: did === 'W' ? n : null,
  output: n,
  call: Number(t0),
  return: Number(t1),
});

const rows = (read: number): readonly Row[] => [
  { who: 'a', did: 'W', n: 1, t0: 1, t1: 2 },
  { who: 'a', did: 'W', n: 2, t0: 3, t1: 4 },
  { who: 'b', did: 'R', n: read, t0: 5, t1: 6 },
];
const table = (all: readonly Row[], delimiter: string, end: string): string =>
  [Object.keys(all[0] ?? {}), ...all.map((row) => Object.values(row).map((cell) => `"${cell}"`))]
    .map((cells) => cells.join(delimiter))
    .join(end);
const same = (event: MappedEvent): MappedEvent => event;

describe.each<[string, (all: readonly Row[]) => string, EntryMap, number]>([
  ['JSON lines', (all) => all.map((row) => JSON.stringify(row)).join('\n'), fromRow, 3],
  ['one array', (all) => `\uFEFF\n${JSON.stringify(all, null, 1)}\n`, fromRow, 17],
  [
    'an array on each line',
    (all) => all.map((row) => JSON.stringify(['"]', row])).join('\n'),
    ([, row]: [string, Row]) => fromRow(row),
    3,
  ],
  [
    'an object around the list',
    (all) => JSON.stringify({ calls: all }),
    ({ calls }: { calls: Row[] }) => calls.map(fromRow),
    1,
  ],
  ['CSV', (all) => table(all, ',', '\n'), fromRow, 4],
  ['a table with semicolons', (all) => `${table(all, ';', '\r\n')}\r\n`, fromRow, 4],
])('a map reads %s', (_, write, map, lineOfRead) => {
  it('to the right verdict, with the lines of the file', async () => {
    expect((await checkText(write(rows(2)), { map })).result.verdict).toBe('valid');
    expect(await checkText(write(rows(1)), { map })).toMatchObject({
      result: { verdict: 'invalid' },
      story: {
        calls: expect.arrayContaining([
          expect.objectContaining({ role: 'impossible', lines: expect.arrayContaining([lineOfRead]) }),
        ]),
      },
    });
  });
});

it('gives each entry to the map once, in order, and leaves out those for which it returns null', async () => {
  const seen: number[] = [];
  const map = (row: Row, position: number): MappedOperation | null =>
    seen.push(position) > 4_500 ? fromRow(row) : null;
  const skipped = Array.from({ length: 4_500 }, () => rows(7)[2]);
  expect((await checkText([...skipped, ...rows(2)], { map })).result.verdict).toBe('valid');
  expect(seen).toEqual([...Array(4_503).keys()]);
});

it('lets an operation that never returned take effect later', async () => {
  const map = (row: Row): MappedOperation => ({
    ...fromRow(row),
    ...(row.did === 'W' && row.n === 1 ? { type: 'info', return: null } : {}),
  });
  expect((await checkText(rows(1), { map })).result.verdict).toBe('valid');
});

it('keeps all digits of large times', async () => {
  const late = (time: string | number): bigint => 1_900_000_000_000_000_000n + BigInt(time);
  const map = (row: Row): MappedOperation => ({ ...fromRow(row), call: late(row.t0), return: late(row.t1) });
  expect((await checkText(rows(1), { map })).result.verdict).toBe('invalid');
});

it.each([
  [{ model: 'register' }, eventsOf([0, 'write', 3, 3, 1, 2], [1, 'read', null, { value: 3 }, 3, 4])],
  [
    { model: 'register' },
    eventsOf(
      [0, 'write', ['a', 1], ['a', 1], 1, 2],
      [0, 'write', ['b', 2], ['b', 2], 3, 4],
      [1, 'read', ['a', null], ['a', 1], 5, 6],
    ),
  ],
  [
    { checker: 'queue' },
    eventsOf([0, 'enqueue', 5, 5, 1, 2], [0, 'dequeue', null, 5, 3, 4], [0, 'dequeue', null, 'empty', 5, 6]),
  ],
] as const)('takes values literally: %j %#', async (options, entries) => {
  expect((await checkText(entries, options)).result.verdict).toBe('valid');
  expect((await checkText(entries, { ...options, map: same })).result.verdict).toBe('invalid');
});

const event = { process: 0, type: 'invoke', f: 'read', value: null };
const whole = { process: 0, type: 'ok', f: 'read', input: null, output: 1, call: 1, return: 2 };

it.each<[unknown, string]>([
  [undefined, 'undefined'],
  [7, '7'],
  [Promise.resolve(event), 'a Promise'],
  [[[event]], '[{'],
  [{ ...event, type: 'done' }, 'type: "done"'],
  [{ ...event, value: undefined }, 'value: undefined'],
  [{ ...event, key: undefined }, 'key: undefined'],
  [{ ...event, value: [Number.NaN] }, 'value: NaN'],
  [{ ...event, value: new Set([1]) }, 'value: a Set'],
  [{ ...event, time: '12' }, 'time: "12"'],
  [{ ...event, result: 1 }, 'the field "result"'],
  [{ process: 0, type: 'ok', f: 'read' }, 'no value'],
  [{ ...whole, error: 'timeout' }, 'an error with the type ok'],
  [{ ...whole, return: null }, 'the type "ok"'],
  [{ ...whole, return: 0 }, 'a return before it'],
  [[event, whole], 'both'],
])('refuses nonsense from a map, and names the line: %j', async (returned, got) => {
  const map = (_: unknown, position: number): MappedEvent | null => (position === 0 ? null : (returned as MappedEvent));
  await expect(checkText([{}, {}], { map })).rejects.toThrow(`history, line 2: got ${got}`);
});

it('names the line at which a map threw an error', async () => {
  const map = ({ inner }: { inner: { event: MappedEvent } }): MappedEvent => inner.event;
  await expect(checkText([{ inner: { event } }, {}], { map })).rejects.toMatchObject({
    message: expect.stringContaining('history, line 2: the map threw an error: Cannot read'),
    cause: expect.any(TypeError),
  });
});

it.each([
  ['{"a":1}\n{"a":', 'line 2'],
  ['[{"a":1},\n{"a":[2]', 'line 1'],
  ['{"a":1}\n]\n{"a":1}', 'line 2'],
  ['a,b\n1,2\n3', 'line 3'],
  ['a,b\n1,"2\n3,4\n', 'line 2: got the end of the file'],
  ['a,a\n1,2\n', '"a" twice'],
  ['Dear diary\n', 'line 1'],
])('refuses the damaged file %j instead of leaving a part out', async (text, said) => {
  await expect(checkText(text, { map: () => null })).rejects.toThrow(said);
});
