import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { deep } from './test-support/cases.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'compose-exposed-port/target.ts');

/** The server responds at `port`, and fails at all `others`, which it opens first. */
async function outputOf(exposed: string, port: number, others: readonly number[]): Promise<string> {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  const files = {
    'compose.yaml': 'services: { api: { build: . } }',
    Dockerfile: `FROM node\nWORKDIR /app\nCOPY . .\nEXPOSE ${exposed}\nCMD ["node", "server.cjs"]`,
    'server.cjs': `const { createServer } = require('node:http');
      for (const other of [${others}]) createServer((_, response) => response.writeHead(500).end()).listen(other);
      createServer((_, response) => response.end('served')).listen(${port});`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory.path, name), text);
  const flags = `--target ${target} --nemesis none --time 1`;
  const { stdout, stderr } = await startHarness(directory.path, `test ${flags}`).finished;
  return stdout + stderr;
}

describe.runIf(hasOwnNetworksAnd())('a service that lists no port', () => {
  const all: [string, number, number[]][] = [
    ['9229 8080', 8080, [9229]],
    ['3000', 8080, []],
    ['3000 8080', 3000, [8080]],
  ];
  it.each(deep ? all : all.slice(0, 1))(
    'with EXPOSE %s is called at %i, also if it listens on %j',
    async (exposed, port, others) => {
      expect(await outputOf(exposed, port, others)).toMatch(/\bVALID/);
    },
  );
});
