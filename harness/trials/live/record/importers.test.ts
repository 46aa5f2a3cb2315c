import { expect, it } from 'vitest';
import { importersAmong } from './importers.ts';

const files = ['/lib/keys.ts', '/lib/index.js', '/app/keys.mjs', '/app/fees.json', '/lib/keys.py', '/lib/__init__.py'];

it.each([
  ['js', "import {\n keyOf } from './keys.mjs'", ['/app/keys.mjs']],
  ['ts', 'export * from "../lib/keys.js"', ['/lib/keys.ts']],
  ['ts', "await import('@/lib/keys')", ['/lib/keys.ts']],
  ['js', "require('../lib'); require('./fees.json')", ['/lib/index.js', '/app/fees.json']],
  ['js', "import 'other/keys'; log('./keys.mjs')", []],
  ['py', 'import os, lib.keys as k', ['/lib/keys.py']],
  ['py', '  from ..lib import (\n a, # (old)\n keys)', ['/lib/keys.py', '/lib/__init__.py']],
  ['py', 'from . import keys\n# import lib', []],
])('resolves the imports of a .%s file with %j', (extension, text, imported) => {
  const importer = `/app/web.${extension}`;
  const importers = importersAmong([...files, importer], (file) => (file === importer ? text : ''));
  expect(files.filter((file) => importers.get(file)?.includes(importer))).toEqual(imported);
});
