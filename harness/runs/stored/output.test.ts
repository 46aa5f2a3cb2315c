import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Secrets } from '../../../core/secrets/index.ts';
import { excuseCrash } from '../gather/excused-crashes.ts';
import { longestLine, readNodeLogs } from '../gather/node-logs.ts';
import { expectOutput, maskAbandonedOutput, maskOutput } from './output.ts';
import { readOriginals } from './unmasked.ts';

const key = 'sk_test_51Hx9_0123456789_0123456789';

function runWith(files: Readonly<Record<string, string>>) {
  const run = mkdtempSync(path.join(tmpdir(), 'seamproof-output-'));
  onTestFinished(() => rmSync(run, { recursive: true }));
  const secrets = new Secrets();
  secrets.learn(process.env);
  expectOutput(run, secrets);
  secrets.learn({ API_KEY: key });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(run, name)), { recursive: true });
    writeFileSync(path.join(run, name), text);
  }
  return { run, secrets, read: (name: string): string => readFileSync(path.join(run, name), 'utf8') };
}

it('masks output whatever its name and folder, but not the data of nodes or the output of a lane', async () => {
  const own = ['never-seen.txt', 'logs/api.log', 'copy-1-with-hooks/prepare.log'];
  const others = ['data/api/api.log', 'lane-2/all/1/logs/api.log'];
  const { run, secrets, read } = runWith(Object.fromEntries([...own, ...others].map((name) => [name, `a\n${key}`])));
  expectOutput(path.join(run, 'lane-2/all/1'), new Secrets());
  await maskOutput(run, secrets);
  expect(own.map(read)).toEqual(own.map(() => 'a\n***API_KEY***\n'));
  expect(others.map(read)).toEqual(others.map(() => `a\n${key}`));
});

it('drops the end of a line that is too long to be searched', async () => {
  const { run, secrets, read } = runWith({ 'client.log': `${'.'.repeat(longestLine)}${key}` });
  await maskOutput(run, secrets);
  expect(read('client.log').includes(key)).toBe(false);
});

it("masks the output of a killed run, without having stored the environment's secrets", async () => {
  vi.stubEnv('CI_TOKEN', 'ghs_0123456789');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { run, read } = runWith({ 'client.log': `${key} ghs_0123456789\n` });
  expect(read('data/.unmasked/.secrets.json')).not.toContain('ghs_');
  await maskAbandonedOutput(run);
  expect(read('client.log')).toBe('***API_KEY*** ***CI_TOKEN***\n');
});

it('lets a later check of a killed run mask the lines that it quotes from the originals', async () => {
  const { run } = runWith({ 'logs/api.log': `panic: ${key}\n` });
  await maskAbandonedOutput(run);
  expect(new Secrets([], readOriginals(run)).shown(key)).toBe('***API_KEY***');
});

it('lets checkers read what was printed, and excuses the same crashes even without data/', async () => {
  const [before, excused] = [`${key} ${key}\n`, 'panic: excused\n'];
  const { run, secrets } = runWith({ 'logs/api.log': `${before}${excused}` });
  excuseCrash(run, { node: 'api', from: before.length, to: before.length + excused.length });
  const read = () => readNodeLogs(run, { parseLog: (node, message) => ({ node, message }) as never });
  const live = await read();
  await maskOutput(run, secrets);
  expect(await read()).toEqual(live);
  rmSync(path.join(run, 'data'), { recursive: true });
  expect((await read()).output).toEqual(live.output);
});
