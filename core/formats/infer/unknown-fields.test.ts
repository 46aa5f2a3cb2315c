import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readColumns } from '../fast/columns/read.ts';
import { parseHistory } from '../read.ts';
import { endsOf, forms } from '../test-support/recorded.ts';

const write = { f: 'write', value: 1 };
const cas = { f: 'cas', value: [5, 2] };
const read = { f: 'read', value: null };

describe.each(Object.entries(forms))('an unknown field in %s', (_, parse) => {
  it.each(['ret', 'out', 'res', 'return_value', 'readValue'])('is the result of reads if it is called %s', (name) => {
    const reading = parse([write, { ...read, [name]: 1 }, { ...read, [name]: 'timeout' }]);
    expect(endsOf(reading)).toEqual(['ok 1', 'ok 1', 'info null']);
    expect(reading.warnings[0]).toBe(`The field "${name}" was taken as the result of each read.`);
  });

  it('is not the result if reads have one', () => {
    const reading = parse([
      { ...read, ret: 0 },
      { ...write, ret: 0 },
      { ...read, value: 1, ret: 0 },
    ]);
    expect([endsOf(reading), reading.warnings]).toEqual([['ok null', 'ok 1', 'ok 1'], []]);
  });

  it('is not the result if it is the same for all operations', () => {
    const reading = parse([
      { ...read, ret: 0 },
      { ...write, ret: 0 },
    ]);
    expect([endsOf(reading), reading.warnings]).toEqual([
      ['ok null', 'ok 1'],
      [expect.stringContaining('field "ret"')],
    ]);
  });

  it('is not the result if reads return a written word', () => {
    expect(
      endsOf(
        parse([
          { ...write, value: 'pending' },
          { ...read, value: 'pending', res: 'db' },
        ]),
      ).at(-1),
    ).toBe('ok "pending"');
  });

  it.each<[object, string]>([
    [{ ...cas, swapped: false }, 'ok false'],
    [{ ...cas, applied: false }, 'ok false'],
    [{ ...cas, ret: false }, 'ok false'],
    [{ ...cas, swapped: true }, 'ok [5,2]'],
    [{ ...write, swapped: false }, 'ok 1'],
    [{ ...write, failed: true }, 'info 1'],
    [{ ...write, failed: false }, 'ok 1'],
    [{ ...write, acked: false }, 'info 1'],
    [{ ...write, timed_out: true }, 'info 1'],
    [{ ...write, reply: 'ERR timeout' }, 'info 1'],
    [{ f: 'contains', value: 1, ret: true }, 'ok true'],
  ])('lets %j end as %s', (entry, end) => {
    expect(endsOf(parse([entry]))).toEqual([end]);
  });

  it.each([{ seen: [1] }, { seen: 1, lane: 1 }])(
    'is refused if no read has a result, and %j may hold it in several ways',
    (fields) => {
      expect(() => parse([write, { ...read, ...fields }])).toThrow(/Line \d: .*Rename "seen"/);
    },
  );

  it('is refused if it holds the values of all operations', () => {
    expect(() =>
      parse([
        { f: 'write', data: 1 },
        { f: 'read', data: 2 },
      ]),
    ).toThrow(/Rename "data"/);
  });

  it.each<[string, object[]]>([
    ['seen', [write, { ...read, seen: 7 }]],
    [
      'lane',
      [
        { ...write, lane: 2 },
        { ...read, lane: 1 },
      ],
    ],
    ['took_effect', [{ ...cas, took_effect: false }]],
    ['reason', [{ ...write, reason: 'connection refused' }]],
    ['area_code', [{ ...write, area_code: 503 }]],
    ['found', [{ ...read, value: 0, found: false }]],
  ])('is named in a note if it may matter: %s', (name, entries) => {
    expect(parse(entries).warnings).toEqual([expect.stringContaining(`field "${name}"`)]);
  });

  it('changes nothing if it tells where or how the operation ran', () => {
    const extra = { node: 'n1', latency: 1, trace_id: 'error', attempt: 1, retried: false, http_code: 200 };
    const reading = parse([
      { ...write, ...extra },
      { ...read, ...extra },
    ]);
    expect([endsOf(reading), reading.warnings]).toEqual([['ok 1', 'ok null'], []]);
  });

  it('may be called others', () => {
    expect(endsOf(parse([{ ...write, others: 5 }]))).toEqual(['ok 1']);
  });
});

it('an unknown field counts in EDN, too', () => {
  const text =
    '{:process 0 :type :invoke :f :cas :value [1 2] :time 1} {:process 0 :type :ok :f :cas :value [1 2] :swapped? false :time 2}';
  expect(endsOf(parseHistory(text))).toEqual(['ok false']);
});

it('the reader of columns leaves a file with such a field to the full reader', () => {
  const folder = mkdtempSync(join(tmpdir(), 'unknown-fields-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const events = [
    { type: 'invoke', time: 1 },
    { type: 'ok', time: 2, failed: true },
  ];
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, events.map((event) => `${JSON.stringify({ process: 0, ...write, ...event })}\n`).join(''));
  expect(readColumns(file)).toBeUndefined();
});
