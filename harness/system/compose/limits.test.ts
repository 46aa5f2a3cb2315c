import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { stageOf } from './dockerfile.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';

const root = mkdtempSync(path.join(tmpdir(), 'seamproof-limits-'));
afterAll(() => rmSync(root, { recursive: true }));

function servicesOf(files: Readonly<Record<string, string | Buffer>>): readonly Service[] {
  const directory = mkdtempSync(path.join(root, 'project'));
  mkdirSync(path.join(directory, 'sub'));
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(directory, name), content);
  return openProject(path.join(directory, 'compose.yaml')).read({}).started;
}

const huge = '#'.repeat(513 * 1024);
const many = (count: number, lineOf: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${lineOf(index)}\n`).join('');

it.each<[RegExp, Record<string, string>]>([
  [/compose\.yaml has 513 KiB, and the limit is 512 KiB/, { 'compose.yaml': huge }],
  [/override\.yml has 513 KiB/, { 'compose.yaml': 'services: {}', 'compose.override.yml': huge }],
  [
    /sub\/b\.yaml has 513 KiB/,
    { 'compose.yaml': 'include: [{ path: [sub/a.yaml] }]', 'sub/a.yaml': 'include: [b.yaml]', 'sub/b.yaml': huge },
  ],
  [
    /base\.yaml has 513 KiB/,
    { 'compose.yaml': 'services: { a: { extends: { file: base.yaml, service: b } } }', 'base.yaml': huge },
  ],
  [/a\.env has 513 KiB/, { 'compose.yaml': 'include: [{ path: a.yaml, env_file: a.env }]', 'a.env': huge }],
  [/Dockerfile has 513 KiB/, { 'compose.yaml': 'services: { a: { build: . } }', Dockerfile: huge }],
  [/501 services, and the limit is 500/, { 'compose.yaml': `services:\n${many(501, (at) => `  s${at}: {}`)}` }],
])('refuses a project beyond a limit: %s', (message, files) => {
  expect(() => servicesOf(files).map(stageOf)).toThrow(message);
});

const plain = '\uFEFFservices:\r\n  a: { command: ä }\r\n';

it.each([Buffer.from(plain, 'utf16le'), Buffer.from(plain, 'utf16le').swap16()])(
  'reads a compose file in UTF-16 (%#)',
  (bytes) => expect(servicesOf({ 'compose.yaml': bytes })[0]?.command).toEqual(['ä']),
);

it('reads a compose file and a Dockerfile that are just below their limits', () => {
  const [service] = servicesOf({
    'compose.yaml': `services: { a: { build: . } }\nx-dump:\n${many(43_000, (at) => `  k${at}: x`)}`,
    Dockerfile: `FROM a\n${many(10_000, (at) => `ENV K${at}=1`)}`,
  });
  expect(Object.keys(stageOf(service as Service)?.environment ?? {})).toHaveLength(10_000);
});
