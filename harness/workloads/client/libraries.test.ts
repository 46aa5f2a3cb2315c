import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { importLibrary } from './libraries.ts';

it.each([
  ['8.0.0', 'isTheirs'],
  ['7.0.0', 'Pool'],
])("takes the project's library unless it is too old: %s", async (version, exported) => {
  const project = mkdtempSync(path.join(tmpdir(), 'seamproof-libraries-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const folder = path.join(project, 'node_modules/pg');
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ version, main: 'index.js' }));
  writeFileSync(path.join(folder, 'index.js'), 'exports.isTheirs = true;');
  expect(await importLibrary('pg', path.join(project, 'target.ts'))).toHaveProperty(exported);
});
