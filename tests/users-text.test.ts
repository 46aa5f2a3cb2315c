/** What a node prints and what a target responds can't act on the terminal or the CI system that runs the harness. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const harmful = '::error::forged\u001b[2J\u202e##[error]';

/** A node that prints harmful text and crashes at its fifth request, and final reads that fail with the same text. */
const target = `
const harmful = ${JSON.stringify(harmful)};
const script = \`let requests = 0; require('node:http').createServer((request, response) => {
  if (request.url !== '/' && ++requests === 5) { console.log(\${JSON.stringify(harmful)}); process.exit(7); }
  response.end('{"value":1}');
}).listen(Number(process.env.PORT), process.env.HOST);\`;
export default {
  name: 'forger',
  nodes: { store: 1 },
  clientRole: 'store',
  start: (_node, { host, port }) => ({ argv: [process.execPath, '-e', script], env: { HOST: host, PORT: String(port) } }),
  requests: {
    read: ({ key }) => ({ method: 'GET', path: '/' + key, accept: (body) => body.value }),
    write: ({ key, value }) => ({ method: 'PUT', path: '/' + key, body: { value } }),
  },
  finalReads: () => Promise.reject(new Error('\\n' + harmful)),
};
`;

it('shows text of nodes as text in notes and reports, and still writes annotations for GitHub', async () => {
  writeFileSync(path.join(directory.path, 'target.mjs'), target);
  const line =
    'test --target ./target.mjs --workload registers --nemesis none --time 1 --seed 1 --reporter list,github';
  const { stdout, stderr } = await runHarness(directory.path, line);
  expect(stderr).toContain('the final reads failed: \n\\u003a:error::forged\\u001b[2J\\u202e#\\u0023[error]\n');
  expect(stdout).toContain('forged\\u001b[2J');
  expect(stderr).toMatch(/^::warning title=course%3A unknown::.*the final reads failed: %0A::error::forged/m);
  for (const printed of [stdout, stderr]) {
    expect(printed).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}]/u);
    expect(printed).not.toMatch(/^\s*::(?!error title=|warning title=)|##\w*\[/m);
  }
});
