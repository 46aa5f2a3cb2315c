import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseHistory, readHistoryFile } from './read.ts';

const json = '{"process":0,"type":"invoke","f":"read"}\n';
const edn = '{:process 0, :type :invoke, :f :read}\n';

it.each(['## Run 5', '#run5', 'INFO starting recorder', 'History (ERROR case)'])(
  'the title %j may stand above any format',
  (title) => {
    expect(parseHistory(`${title}\n${json}`)).toMatchObject({ format: 'jsonl', lines: [2] });
    expect(parseHistory(`${title}\n[${json}]`)).toMatchObject({ format: 'jsonl', lines: [2] });
    expect(parseHistory(`${title}\n${edn}`).lines).toHaveLength(1);
    expect(parseHistory(`${title}\nprocess,type,f\n0,invoke,read\n`).lines).toEqual([3]);
  },
);

it('a log stays a log if its set-up shows an operation as a map', () => {
  const log = `INFO  jepsen.core - Example:\n${edn}INFO  jepsen.util - 0\t:invoke\t:read\tnil\n`;
  expect(parseHistory(log)).toMatchObject({ format: 'jepsen-log', lines: [3] });
});

it.each(['# note', '#', '## a { note', '// "note', `# ${edn.trim()}`, '#_note', `#_ #op ${edn.trim()}`])(
  '%j between the entries of EDN is left out',
  (comment) => {
    expect(parseHistory(`${edn}${comment}\n${edn}`).lines).toEqual([1, 3]);
  },
);

it('#_#_ before two entries is refused, because only the first would be left out', () => {
  expect(() => parseHistory(`${edn}#_#_${edn}${edn}`)).toThrow(/Line 2: expected one #_/);
});

it('a log may begin with a map that is no operation, also long before the first operation', () => {
  const setUp = 'INFO  jepsen.db - Setting up\n'.repeat(500);
  const log = `{:nodes [:n1 :n2]}\n${setUp}INFO  jepsen.util - 0\t:invoke\t:read\tnil\n`;
  expect(parseHistory(log)).toMatchObject({ format: 'jepsen-log', lines: [502] });
});

it('EDN stays EDN if its first operation begins with a map that names an error', () => {
  const first = '{:value {:level "ERROR"}, :process 0, :type :invoke :f :write}\n';
  expect(parseHistory(first)).toMatchObject({ format: 'edn', lines: [1] });
});

it.runIf(process.platform === 'linux')('a file that is refused at its beginning is closed again', async () => {
  const openFiles = (): number => readdirSync('/proc/self/fd').length;
  const before = openFiles();
  for (let attempt = 0; attempt < 50; attempt++) await expect(readHistoryFile(process.execPath)).rejects.toThrow();
  expect(openFiles()).toBeLessThan(before + 25);
});
