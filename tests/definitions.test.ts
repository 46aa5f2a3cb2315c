/** Definitions of a user that have their effect only in a whole run. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());
const fileOf = (name: string): string => path.join(directory.path, name);

/** Gives out ids only once it has been opened. */
const service = `let id = 0, isOpen = false; require('node:http').createServer((request, answer) => {
  isOpen ||= request.url === '/open';
  answer.writeHead(isOpen ? 200 : 400).end(String(++id));
}).listen(Number(process.env.PORT), '127.0.0.1');`;

const target = `import { writeFileSync } from 'node:fs';
export default {
  name: 'ids',
  nodes: { api: 1 },
  start: (_, { nodeExecutable, port }) => ({ argv: [nodeExecutable, '-e', ${JSON.stringify(service)}], env: { PORT: String(port) } }),
  requests: { generate: () => ({ method: 'POST', path: '/ids' }) },
  setup: ({ url }) => fetch(url + '/open').then((response) => response.text()),
  teardown: () => writeFileSync(${JSON.stringify(fileOf('torn-down'))}, 'yes'),
  orders: { scarce: [] },
};`;

const checker = `import { defineChecker } from ${JSON.stringify(path.resolve(import.meta.dirname, '../dist/harness/api/exports/index.js'))};
export default defineChecker({ name: 'mine', question: 'Is it late?', check: () => ({ examined: 1, violations: [{ summary: 'It is.' }] }) });`;

it('calls setup and teardown beside requests, notes what has no effect, and judges the run again with --use', async () => {
  writeFileSync(fileOf('target.mjs'), target);
  writeFileSync(fileOf('mine.mjs'), checker);
  const run = await runHarness(
    directory.path,
    'test --target ./target.mjs --workload unique-ids --time 1 --keep-going',
  );
  expect(run.code, run.stdout).toBe(0);
  expect(readFileSync(fileOf('torn-down'), 'utf8')).toBe('yes');
  expect(run.stderr).toContain('note: --keep-going has no effect');
  expect(run.stdout).toContain('`orders.scarce` of the target has no effect');
  expect(
    await runHarness(directory.path, 'check runs/latest --use mine.mjs --checker mine --order times'),
  ).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('It is.'),
    stderr: expect.stringContaining('note: --order has no effect'),
  });
});
