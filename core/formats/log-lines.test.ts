import { describe, expect, it } from 'vitest';
import { parseHistory } from './read.ts';

const prefixes = [
  'INFO  jepsen.util - ',
  '2031-05-04 11:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ',
  'INFO [2031-05-04 11:00:00,000] jepsen worker 0 - jepsen.print ',
  '',
];

describe.each(prefixes.flatMap((prefix) => ['\t', '  '].map((gap) => [prefix, gap] as const)))(
  'after %j, with %j between columns,',
  (prefix, gap) => {
    const log = (...lines: readonly string[]): string =>
      lines.map((line) => `${prefix}${line.replaceAll(' ', gap)}\n`).join('');
    const before = log('0 :invoke :write 1', '0 :ok :write 1', '1 :invoke :read nil');

    it('a damaged operation is refused, with or without a line end', () => {
      for (const damaged of [
        '1 :okk :read 2',
        '1 ok :read 2',
        '1 :ok read 2',
        '-1 :ok :read 2',
        'reader :okk :read 2',
        '2 :invok :add 2',
      ])
        for (const text of [before + log(damaged), before + log(damaged).trimEnd()])
          expect(() => parseHistory(text), damaged).toThrow(/Line 4: .*damaged operation/);
      expect(() => parseHistory(log('2 :invok :write 2') + before)).toThrow(/Line 1: .*damaged operation/);
    });

    it('clients may have names, and types capitals', () => {
      for (const client of [':reader', 'c1', '"c1"']) {
        const { operations } = parseHistory(before + log(`${client} :invoke :read nil`, `${client} :OK :read 2`));
        expect(operations.at(-1)).toMatchObject({ process: 2, type: 'ok', value: 2 });
      }
    });

    it('an operation in a comment is left out', () => {
      for (const mark of ['# ', '#', '  ; ', '// '])
        expect(parseHistory(`${before}${mark}${log('1 :ok :read 2')}${log('1 :ok :read 1')}`).lines).toEqual([
          1, 2, 3, 5,
        ]);
    });

    it('an operation that succeeded may have an error, but no second value', () => {
      expect(parseHistory(before + log('1 :ok :read nil :not-found')).operations.at(-1)).toMatchObject({
        error: { code: 'not-found' },
      });
      expect(() => parseHistory(before + log('1 :ok :read x 5'))).toThrow(/Line 4: expected a value/);
    });

    it('the nemesis may log any text, and a line may have colours', () => {
      const { operations } = parseHistory(
        before + log(':nemesis :info :start {:n1 #{', '1 \u001B[32m:ok\u001B[0m :read 2'),
      );
      expect(operations.map(({ process }) => process)).toEqual([0, 0, 1, 'nemesis', 1]);
    });
  },
);

describe('among logged operations', () => {
  const invoke = 'INFO  jepsen.util - 0\t:invoke\t:read\tnil\n';
  const ok = 'INFO  jepsen.util - 0\t:ok\t:read\t1\n';

  it.each([
    'INFO  jepsen.core - Worker 3 starting',
    'INFO  jepsen.os.debian - :n1 setting up debian',
    'INFO  jepsen.db - :n1 :starting :etcd',
    'INFO  jepsen.core - 5 nodes :n1 :n2',
    'INFO  jepsen.core - functions [:cas :write :read :add]',
    'WARN  jepsen.core - Process 3 crashed: {:process 3 :type :invoke :f :read}',
    ' :process 3 :type :invoke :f :read}',
    ' :type :ok :f :read',
    '\tat jepsen.core$invoke_op.invoke(core.clj:1)',
  ])('other text is skipped: %s', (text) => {
    expect(parseHistory(`${invoke}${text}\n${ok}${text}`)).toMatchObject({ lines: [1, 3], warnings: [] });
  });

  it('an operation without the beginning of a log line is refused, unless it is part of a report', () => {
    const bare = '0\t:ok\t:read\t2\n';
    expect(() => parseHistory(invoke + bare)).toThrow(/Line 2: .*begins like/);
    expect(() => parseHistory(`${invoke}Some text\n${bare}${invoke}`)).toThrow(/Line 3: .*begins like/);
    expect(parseHistory(`${invoke}${ok}Not linearizable:\n${bare}`).lines).toEqual([1, 2]);
  });
});

describe('a log with other messages', () => {
  const line = (text: string): string => `INFO [2031-05-04 11:00:00,000] jepsen worker 0 - ${text}`;
  const invoked = line('jepsen.util 1\t:invoke\t:read\tnil');

  it.each([
    'jepsen.etcd.client :retrying :read',
    'jepsen.etcd.client n1 returned :not-leader :read',
    'jepsen.etcd.client Sending :invoke :read to n1',
    'jepsen.util :clock-nemesis\t:info\t:bump\t5',
    'jepsen.util nil\t:info\t:sleep\t5',
  ])('is read without %j', (other) => {
    expect(
      parseHistory(`${invoked}\n${line(other)}\n${line('jepsen.util 1\t:ok\t:read\t1')}\n`).operations,
    ).toHaveLength(2);
  });

  it.each(['-', ':', '1.'])('is torn if it ends in the value %s', (value) => {
    expect(parseHistory(`${invoked}\n${line(`jepsen.util 1\t:ok\t:read\t${value}`)}`).tornLine).toBe(2);
  });
});
