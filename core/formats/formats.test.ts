import { describe, expect, it } from 'vitest';
import { EdnError, parseEdn, plain } from './edn.ts';
import { detectFormat, HistoryFormatError, type HistoryReading, parseHistory, readHistoryChunks } from './index.ts';

const jsonLine = (fields: object): string =>
  `${JSON.stringify({ index: 0, time: 1, process: 0, type: 'invoke', f: 'read', value: null, ...fields })}\n`;

async function readInChunks(text: string, size: number): Promise<HistoryReading> {
  async function* chunks(): AsyncGenerator<string> {
    for (let at = 0; at < text.length; at += size) yield text.slice(at, at + size);
  }
  return readHistoryChunks(chunks());
}

function errorOf(read: () => unknown): HistoryFormatError {
  try {
    read();
  } catch (error) {
    if (error instanceof HistoryFormatError) return error;
    throw error;
  }
  throw new Error('expected a HistoryFormatError');
}

describe('a history.jsonl', () => {
  const whole =
    jsonLine({ key: 'a', node: 'n1' }) +
    jsonLine({ index: 1, time: 2, type: 'fail', error: { code: 'timeout', message: 'late' } });

  it('gives the same operations that were written', () => {
    expect(parseHistory(whole)).toEqual({
      format: 'jsonl',
      order: 'index',
      operations: [
        { index: 0, time: 1, process: 0, type: 'invoke', f: 'read', value: null, key: 'a', node: 'n1' },
        {
          index: 1,
          time: 2,
          process: 0,
          type: 'fail',
          f: 'read',
          value: null,
          error: { code: 'timeout', message: 'late' },
        },
      ],
      lines: [1, 2],
      warnings: [],
    });
  });

  it('is read without its last line if that line is incomplete, and a warning says so', () => {
    const reading = parseHistory(`${whole}{"index":2,"time":3,"pro`);
    expect(reading.operations).toHaveLength(2);
    expect(reading.warnings).toEqual([expect.stringContaining('Line 3, the last, breaks off')]);
  });

  it('is rejected with the line number if any other line is broken', () => {
    const error = errorOf(() => parseHistory(`${jsonLine({})}{"index":1,\n${jsonLine({})}`));
    expect(error.line).toBe(2);
    expect(error.message).toMatch(/Line 2: expected a JSON object, got .*index/);
  });

  it.each([
    [{ type: 'done' }, /expected type to be invoke, ok, fail or info, got "done"/],
    [{ process: -1 }, /expected process/],
    [{ process: -1 }, /expected process to be a whole number, a name or "nemesis", got -1/],
    [{ f: 3 }, /expected f to name a function/],
    [{ time: 'noon' }, /expected time/],
  ])('is rejected with a message that says what was expected instead of %j', (fields, message) => {
    expect(errorOf(() => parseHistory(jsonLine({}) + jsonLine(fields))).message).toMatch(message);
  });

  it('is rejected if only some operations have a time', () => {
    expect(errorOf(() => parseHistory(jsonLine({}) + jsonLine({ time: null }))).message).toMatch(
      /Line 2: expected a time/,
    );
  });

  it('needs no times and indexes: without them, the order of the lines counts', () => {
    const lines = ['{"process":0,"type":"invoke","f":"read"}', '{"process":0,"type":"ok","f":"read","value":1}'].join(
      '\n',
    );
    expect(parseHistory(lines).operations.map(({ index, time }) => [index, time])).toEqual([
      [0, 0],
      [1, 1],
    ]);
  });

  it('keeps different times in nanoseconds since 1970 different, although a double would round them', () => {
    const at = (time: string): string => `{"process":0,"type":"info","f":"x","time":${time}}\n`;
    const { operations } = parseHistory(
      at('1732294800000000001') + at('1732294800000000002') + at('1732294800000000257'),
    );
    expect(operations.map(({ time }) => time)).toEqual([0, 1, 256]);
  });

  it('keeps different large numbers different, although a double would round them', () => {
    const writes = (value: string): string =>
      `{"process":0,"type":"info","f":"write","value":[${value},"a 9007199254740993 b"]}\n`;
    const [first, second] = parseHistory(writes('9007199254740992') + writes('9007199254740993')).operations;
    expect(first?.value).not.toEqual(second?.value);
    expect(second?.value).toEqual(['9007199254740993', 'a 9007199254740993 b']);
  });

  it('accepts __proto__ as an ordinary key', () => {
    const [operation] = parseHistory(
      '{"process":0,"type":"invoke","f":"write","key":"__proto__","value":{"__proto__":1}}',
    ).operations;
    expect(operation?.key).toBe('__proto__');
    expect(Object.keys(operation?.value as object)).toEqual(['__proto__']);
  });

  it('takes objects with the same members as the same key, in any order of the members', () => {
    const on = (key: string): string => `{"process":0,"type":"invoke","f":"read","key":${key}}\n`;
    const text =
      on('{"table":"t","id":{"a":1,"b":2}}') +
      on('{"id":{"b":2,"a":1},"table":"t"}') +
      on('{"id":{"b":1,"a":2},"table":"t"}');
    const [one, same, other] = parseHistory(text).operations.map(({ key }) => key);
    expect(same).toBe(one);
    expect(other).not.toBe(one);
  });

  it('converts keys to text, so that a number and its text are the same key', () => {
    const on = (key: string): string => `{"process":0,"type":"invoke","f":"read","key":${key}}\n`;
    expect(parseHistory(on('1') + on('"1"')).operations.map(({ key }) => key)).toEqual(['1', '1']);
  });

  it.each<[string, string]>([
    ['within a string', '{"process":0,"type":"ok","f":"read","value":"a\\'],
    ['within an object', '{"process":0,"type":"ok","f":"read","value":[1'],
  ])('is read without its last line if that breaks off %s', (_, torn) => {
    const reading = parseHistory(`{"process":0,"type":"invoke","f":"read"}\n${torn}`);
    expect(reading.operations).toHaveLength(1);
    expect(reading.warnings).toEqual([expect.stringContaining('Line 2, the last, breaks off')]);
  });

  it('is refused if its last line is whole but wrong, with or without a line end', () => {
    const misspelt = '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"okay","f":"read"}';
    for (const text of [misspelt, `${misspelt}\n`])
      expect(errorOf(() => parseHistory(text)).message).toMatch(/Line 2: expected type/);
  });
});

describe('EDN', () => {
  const vector = `; a comment with { and "
[{:process 0, :type :invoke, :f :cas, :value [1 2], :key "a }"}
 {:process :nemesis :type :info :f :start, :value "cut; [ off"} #_{:not "here"}
 #jepsen.history.Op{:process 0, :type :fail, :f :cas, :value [1 2], :error [:no-conns nil]}]
`;

  it('is read from a vector of maps, with comments, tags and discarded forms skipped', () => {
    const { operations, lines } = parseHistory(vector);
    expect(operations).toEqual([
      { index: 0, time: 0, process: 0, type: 'invoke', f: 'cas', value: [1, 2], key: 'a }' },
      { index: 1, time: 1, process: 'nemesis', type: 'info', f: 'start', value: 'cut; [ off' },
      {
        index: 2,
        time: 2,
        process: 0,
        type: 'fail',
        f: 'cas',
        value: [1, 2],
        error: { code: 'no-conns', message: '["no-conns",null]' },
      },
    ]);
    expect(lines).toEqual([2, 3, 4]);
  });

  it.each(['\r\n', '\r'])('gives the same operations if lines end with %j', (end) => {
    expect(parseHistory(vector.replaceAll('\n', end)).operations).toEqual(parseHistory(vector).operations);
  });

  it.each([1, 2, 3, 7, 64])('gives the same operations in chunks of %d characters', async (size) => {
    const padded = `${'; long\n'.repeat(800)}${vector}`;
    expect(await readInChunks(padded, size)).toEqual(parseHistory(padded));
  });

  it('is read from lines with one map each', () => {
    const { operations } = parseHistory(
      '{:process 0, :type :invoke, :f :get, :key "7", :value nil}\n{:process 0, :type :ok, :f :get, :key "7", :value ""}\n',
    );
    expect(operations.map(({ type, key, value }) => [type, key, value])).toEqual([
      ['invoke', '7', null],
      ['ok', '7', ''],
    ]);
  });

  it('counts times from the first one if they are too large for a double', () => {
    const at = (time: string): string => `{:process 0 :type :info :f :x :time ${time}}\n`;
    expect(
      parseHistory(at('1732294800000000001') + at('1732294800000000004')).operations.map(({ time }) => time),
    ).toEqual([0, 3]);
  });

  it('is rejected with the line number of a broken form', () => {
    expect(errorOf(() => parseHistory('[{:process 0 :type :invoke :f :read}\n{:process 0\n :type}]')).message).toMatch(
      /Line 2: expected a map to have a value for each key/,
    );
    expect(errorOf(() => parseHistory('{:process 0 :type :invoke :f :read}\n:oops\n')).message).toMatch(
      /Line 2: expected an operation, that is a map, got "oops"/,
    );
    expect(errorOf(() => parseHistory('{:process 0 :type :invoke :f :read}\n)\n')).message).toMatch(
      /Line 2: .*unmatched \)/,
    );
  });

  it('is read up to the last complete form if the end is missing', () => {
    const reading = parseHistory('[{:process 0 :type :invoke :f :read}\n {:process 0 :type :ok :f');
    expect(reading.operations).toHaveLength(1);
    expect(reading.warnings).toEqual([expect.stringContaining('line 2')]);
  });

  it.each<[string, unknown]>([
    ['nil', null],
    ['[true false]', [true, false]],
    ['-12', -12],
    ['1.5e3M', 1500],
    ['7N', 7],
    ['123456789012345678901', '123456789012345678901'],
    [':a/b', 'a/b'],
    ['sym', 'sym'],
    ['"a\\"\\n\\u00e9"', 'a"\né'],
    ['\\a', 'a'],
    ['\\newline', '\n'],
    ['\\(', '('],
    ['#{1 2}', [1, 2]],
    ['{:a {"b" [1]} 3 nil}', { a: { b: [1] }, 3: null }],
    ['#inst "2020-01-01"', '2020-01-01'],
    ['(1 #_(2 3) 4)', [1, 4]],
  ])('reads %s', (text, value) => {
    expect(plain(parseEdn(text))).toEqual(value);
  });

  it('gives equal values for equal sets, in any order of their members', () => {
    const read = (text: string): unknown => plain(parseEdn(text));
    expect(read('#{3 [:a #{2 1}] "b"}')).toEqual(read('#{"b" 3 [:a #{1 2}]}'));
  });

  it.each(['[1', '"open', '{:a}', '1 2', ']', '"\\q"', '"\\u12"', ''])('rejects %j', (text) => {
    expect(() => parseEdn(text)).toThrow(EdnError);
  });
});

describe('a Jepsen log', () => {
  const log = [
    'INFO  jepsen.core - Worker 3 starting',
    'INFO  jepsen.util - 3\t:invoke\t:cas\t[3 0]',
    'INFO  jepsen.util - 0   :ok     :read   nil',
    'INFO  jepsen.util - 3\t:info\t:cas\t:timed-out',
    'INFO  jepsen.util - :nemesis\t:info\t:start\t"Cut off {:n1 #{:n2}}"',
    '',
  ].join('\n');

  it('is read line by line, and lines without an operation are skipped', () => {
    const { format, operations, lines } = parseHistory(log);
    expect(format).toBe('jepsen-log');
    expect(operations).toEqual([
      { index: 0, time: 0, process: 3, type: 'invoke', f: 'cas', value: [3, 0] },
      { index: 1, time: 1, process: 0, type: 'ok', f: 'read', value: null },
      {
        index: 2,
        time: 2,
        process: 3,
        type: 'info',
        f: 'cas',
        value: null,
        error: { code: 'timed-out', message: 'timed-out' },
      },
      { index: 3, time: 3, process: 'nemesis', type: 'info', f: 'start', value: 'Cut off {:n1 #{:n2}}' },
    ]);
    expect(lines).toEqual([2, 3, 4, 5]);
  });

  it('may have an error after the value, as EDN or as plain text', () => {
    const lines = ['3\t:info\t:cas\t[3 0]\t:timed-out', '4\t:fail\t:read\tnil\tindeterminate: no [answer'];
    const { operations } = parseHistory(lines.map((line) => `INFO  jepsen.util - ${line}\n`).join(''));
    expect(operations.map(({ value, error }) => [value, error?.code])).toEqual([
      [[3, 0], 'timed-out'],
      [null, 'indeterminate: no [answer'],
    ]);
  });

  it('includes a last line without a line end, even if that line ends with a number', () => {
    const reading = parseHistory(`INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t1`);
    expect(reading.operations.map(({ value }) => value)).toEqual([null, 1]);
    expect(reading.warnings).toEqual([]);
  });

  it.each(['ni', '[1', '"a', ''])('is read without its last line if that breaks off within its value: "%s"', (cut) => {
    const reading = parseHistory(
      `INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t${cut}`,
    );
    expect(reading.operations).toHaveLength(1);
    expect(reading.warnings).toEqual([expect.stringContaining('Line 2, the last, breaks off')]);
  });

  it('is rejected with the line number if a value is broken', () => {
    expect(errorOf(() => parseHistory(log.replace('[3 0]', '[3 0'))).message).toMatch(
      /Line 2: expected a value after the function, got "\[3 0"/,
    );
  });
});

describe('the format', () => {
  it.each([
    ['{"index":0}', 'jsonl'],
    ['\uFEFF {"index":0}', 'jsonl'],
    ['{:index 0}', 'edn'],
    ['[{:index 0}]', 'edn'],
    ['; note\n({:index 0})', 'edn'],
    ['INFO  jepsen.util - 3\t:invoke\t:read\tnil', 'jepsen-log'],
  ])('of %j is recognised by the beginning of the file', (text, format) => {
    expect(detectFormat(text)).toBe(format);
  });

  it('is rejected if it is unknown, and the message lists the known formats', () => {
    expect(errorOf(() => parseHistory('index,time\n0,1\n')).message).toMatch(
      /expected JSON lines, EDN or Jepsen log lines/,
    );
  });

  it('does not matter for an empty file, which is an empty history', () => {
    expect(parseHistory('')).toMatchObject({ operations: [] });
  });
});
