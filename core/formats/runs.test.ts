import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const logged = (...operations: readonly string[]): readonly string[] =>
  operations.map((one) => `INFO  jepsen.util - ${one.replaceAll(' ', '\t')}`);
const write = logged('0 :invoke :write 1', '0 :ok :write 1');
const read = logged('0 :invoke :read nil', '0 :ok :read nil');

describe('a second run in the same file', () => {
  it.each([
    'INFO  jepsen.core - Run complete, writing',
    '2031-05-04 11:30:00,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Relative time begins now',
    'INFO [2031-05-04 11:30:00,000] jepsen test runner - jepsen.core Running test:',
  ])('is refused in a log if this stands between them: %s', (boundary) => {
    expect(() => parseHistory([...write, boundary, ...read].join('\n'))).toThrow(
      /Line 4: .*second one.*begins on line 1\. .*head -n 3/,
    );
    expect(parseHistory([boundary, ...write, ...read, boundary].join('\n')).operations).toHaveLength(4);
  });

  it('is refused in a log if a client is back whose number had a successor', () => {
    const first = logged(
      '0 :invoke :write 1',
      '1 :invoke :read nil',
      '0 :info :write 1',
      '1 :ok :read nil',
      '2 :invoke :read nil',
      '2 :ok :read 1',
    );
    expect(() => parseHistory([...first, ...read].join('\n'))).toThrow(/Line 7: .*second one/);
  });

  it.each([
    [
      'jsonl',
      (index: number, process: number, type: string) =>
        `{"index":${index},"process":${process},"type":"${type}","f":"read"}`,
    ],
    [
      'EDN',
      (index: number, process: number, type: string) =>
        `{:index ${index}, :process ${process}, :type :${type}, :f :read}`,
    ],
  ])('is refused in %s if the index begins anew', (_, line) => {
    const run = [line(0, 0, 'invoke'), line(1, 1, 'invoke'), line(2, 0, 'ok'), line(3, 1, 'ok')];
    expect(() => parseHistory([...run, ...run].join('\n'))).toThrow(/Line 5: .*second one.*begins on line 1/);
    expect(parseHistory([run[2], run[0], run[3], run[1]].join('\n')).operations).toHaveLength(4);
  });

  it('is not seen where each client has an index of its own, or a completion has that of its invocation', () => {
    const line = ([index, process, type]: readonly [number, number, string]) =>
      JSON.stringify({ index, process, type, f: 'read' });
    const own = [
      [0, 0, 'invoke'],
      [1, 0, 'ok'],
      [0, 1, 'invoke'],
      [2, 0, 'invoke'],
      [1, 1, 'ok'],
      [3, 0, 'ok'],
    ] as const;
    const shared = [
      [0, 0, 'invoke'],
      [1, 1, 'invoke'],
      [0, 0, 'ok'],
      [1, 1, 'ok'],
      [2, 0, 'invoke'],
    ] as const;
    for (const events of [own, shared])
      expect(parseHistory(events.map(line).join('\n')).operations).toHaveLength(events.length);
  });
});

describe('a second list of operations', () => {
  const run = (...indexes: readonly (number | undefined)[]): readonly object[] =>
    ['invoke', 'ok'].map((type, at) => ({ index: indexes[at], process: 0, type, f: 'read' }));
  const vector = '[{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read}]\n';

  it('is refused as a second array, unless the index goes on', () => {
    for (const text of [`${JSON.stringify(run())}\n`, vector])
      expect(() => parseHistory(text + text)).toThrow(/Line 2: .*second array/);
    expect(parseHistory(JSON.stringify(run(0, 1)) + JSON.stringify(run(2, 3))).operations).toHaveLength(4);
  });

  it('is refused as a second code block', () => {
    const block = ['```json', ...run().map((event) => JSON.stringify(event)), '```', ''].join('\n');
    expect(() => parseHistory(block + block)).toThrow(/Line 6: .*one code block/);
  });
});
