/** Histories as editors, spreadsheets and other recorders write them. */
import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const events = [
  { time: 0, process: 0, type: 'invoke', f: 'write', value: 1 },
  { time: 1000, process: 0, type: 'ok', f: 'write', value: 1 },
  { time: 2000, process: 1, type: 'invoke', f: 'read', value: null },
  { time: 3000, process: 1, type: 'ok', f: 'read', value: 1 },
];
const lines = events.map((event) => JSON.stringify(event));
const usual = parseHistory(`${lines.join('\n')}\n`).operations;
const renamed = (
  name: (field: string) => string,
  value: (value: unknown, field: string) => unknown = (same) => same,
): string =>
  events
    .map((event) =>
      JSON.stringify(Object.fromEntries(Object.entries(event).map(([field, one]) => [name(field), value(one, field)]))),
    )
    .join('\n');
const same = (field: string): string => field;

describe('the same history is read from', () => {
  it.each<[string, string]>([
    ['a file with a byte-order mark', `\uFEFF${lines.join('\n')}`],
    ['a file with a comma after each line', lines.map((line) => `${line},`).join('\n')],
    ['a file with comments and blank lines', `# run of 4 May\n\n${lines.join('\n// next\n')}`],
    ['a code block in Markdown', `\`\`\`json\n${lines.join('\n')}\n\`\`\`\n`],
    ['a code block with text below it', `# Bug 12\n\n\`\`\`json\n${lines.join('\n')}\n\`\`\`\n\nAny idea?\n`],
    ['a file that begins with a line about the run', `{"test":"register","type":"run","seed":7}\n${lines.join('\n')}`],
    ['completions that do not repeat the function', lines.join('\n').replaceAll(/("ok"),"f":"\w+"/g, '$1')],
    ['a JSON array', JSON.stringify(events)],
    ['a JSON array in an object', JSON.stringify({ name: 'run 5', history: events, valid: [true] })],
    [
      'a JSON array in an object over several lines',
      JSON.stringify({ name: 'run 5', history: events, valid: [true] }, undefined, 2),
    ],
    ['a JSON array over several lines', JSON.stringify(events, undefined, 2)],
    ['objects over several lines', events.map((event) => JSON.stringify(event, undefined, 2)).join('\n')],
    ['fields with capitals', renamed((field) => field.toUpperCase())],
    [
      'fields and types with the colons of keywords',
      renamed(
        (field) => `:${field}`,
        (value, field) => (field === 'type' ? `:${String(value)}` : value),
      ),
    ],
    ['types with capitals', renamed(same, (value, field) => (field === 'type' ? String(value).toUpperCase() : value))],
    [
      'numbers as text',
      renamed(same, (value, field) => (field === 'time' || field === 'process' ? String(value) : value)),
    ],
    [
      'lines in another order, with an index as text',
      lines
        .map((line, at) => line.replace('{', `{"index":"${at}",`))
        .reverse()
        .join('\n'),
    ],
    [
      'dates as times',
      renamed(same, (value, field) => (field === 'time' ? `2031-05-04T11:30:00.00000${Number(value) / 1000}Z` : value)),
    ],
    ['clients with names', renamed(same, (value, field) => (field === 'process' ? `client ${String(value)}` : value))],
  ])('%s', (_, text) => {
    expect(parseHistory(text).operations).toEqual(usual);
  });
});

it('a title before the first operation is left out, and the lines keep their numbers', () => {
  const { operations, lines: places, warnings } = parseHistory(`History of checkout\n\n${lines.join('\n')}`);
  expect([operations, places]).toEqual([usual, [3, 4, 5, 6]]);
  expect(warnings).toEqual([expect.stringContaining('before')]);
});

it('lines of a log in brackets are no operations', () => {
  const log = 'Setting up\n[ok] node n1\n(node:71) Warning\n{"nodes": 5}\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\n';
  expect(parseHistory(log)).toMatchObject({ format: 'jepsen-log', lines: [5] });
});

it('the log of a long set-up may come before the first operation, and a report after the last', () => {
  const setUp = Array.from(
    { length: 2_000 },
    (_, at) => `2031-05-04 11:00:00,000\tINFO\t[node n${at % 5}] jepsen.db - waiting`,
  );
  const logged = ['0\t:invoke\t:read\tnil', '0\t:ok\t:read\t1'].map(
    (line) => `2031-05-04 11:30:00,000\tINFO\t[worker 0] jepsen.util: ${line}`,
  );
  const { operations, lines: places } = parseHistory(
    [...setUp, ' {:name "register"', ...logged, 'Not linearizable:', '    0\t:ok\t:read\t1'].join('\n'),
  );
  expect(operations.map(({ type }) => type)).toEqual(['invoke', 'ok']);
  expect(places).toEqual([2_002, 2_003]);
});

describe('a client that goes on', () => {
  const read = (...types: readonly string[]) =>
    parseHistory(types.map((type) => JSON.stringify({ process: 3, type, f: 'read' })).join('\n'));

  it('after an operation without a known outcome gets another number', () => {
    const { operations, warnings } = read('invoke', 'info', 'invoke', 'ok', 'invoke', 'ok');
    expect(operations.map(({ process }) => process)).toEqual([3, 3, 4, 4, 4, 4]);
    expect(warnings).toEqual([]);
  });

  it('after an operation that never ended does so too, and a warning says where', () => {
    const { operations, warnings } = read('invoke', 'invoke', 'ok');
    expect(operations.map(({ process }) => process)).toEqual([3, 4, 4]);
    expect(warnings).toEqual([expect.stringContaining('On line 2')]);
  });
});
