import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { scriptWithCrlf } from './command/line-ends.ts';
import { execute } from './execute.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'execute-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileWith(name: string, text = ''): string {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

const run = (script: string, log: string) =>
  execute(['sh', '-c', script], { log, signal: new AbortController().signal, deadlineMs: 60_000 });

it('adds only assertions to a full log, and still tells why a command failed', async () => {
  const [log, filled] = [fileWith('full.log'), 64 * 2 ** 20 - 2];
  truncateSync(log, filled);
  const assertion = '{"assert":"always","that":"paid","holds":false}';
  await run('echo first; echo second', log);
  expect((await run(`echo '${assertion}'; echo why; exit 1`, log)).lastLines).toEqual([assertion, 'why']);
  expect(readFileSync(log).subarray(filled).toString()).toBe(
    `first\n\nThis log has reached its limit of 64 MiB. Only assertions follow.\n${assertion}\n`,
  );
});

it('fails a command that alone prints more than a log takes', async () => {
  const executed = await run('head -c 68000000 /dev/zero', fileWith('flood.log'));
  expect(executed).toMatchObject({ isSuccess: false, how: expect.stringContaining('64 MiB') });
});

it('finds CRLF in a script, but not in its data', () => {
  const [dos, unix] = [fileWith('dos', '#!/bin/sh\r\ntrue\r\n'), fileWith('unix', '#!/bin/sh\ntrue\n')];
  const commands = [[dos], ['sh', '-e', dos], [unix, dos], ['sh', unix, dos], ['node', dos]];
  expect(commands.map(scriptWithCrlf)).toEqual([dos, dos, undefined, undefined, undefined]);
});

it('gives each customer that comes while others wait a lower priority', async () => {
  const [log, gate] = [fileWith('nice.log'), path.join(folder, 'gate')];
  const waiting = [1, 2].map(() => run(`until [ -e ${gate} ]; do sleep 0.05; done; ps -o nice= -p $$`, log));
  writeFileSync(gate, '');
  const ended = [...(await Promise.all(waiting)), await run('sleep 0.05; ps -o nice= -p $$', log)];
  const expected = [0, 1, 0].map((by) => Math.min(19, getPriority() + by));
  expect(ended.map(({ lastLines }) => Number(lastLines[0]))).toEqual(expected);
});

it('counts no time in which a command polls in vain towards its deadline', async () => {
  const [log, { signal }] = [fileWith('vain.log'), new AbortController()];
  const exitOf = async (isInVain: boolean) =>
    (await execute(['sleep', '1'], { log, signal, deadlineMs: 300, pollsInVain: () => isInVain })).exit;
  expect([await exitOf(true), await exitOf(false)]).toEqual(['0', 'deadline']);
});
