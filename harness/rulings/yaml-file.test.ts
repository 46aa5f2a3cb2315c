import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { temporaryDirectory } from '../../tests/test-support/whole-run.ts';
import { openYaml } from './yaml-file.ts';

it.each(['\n', '\r\n', '\r'])('reads a file whose lines end with %j', (end) => {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  const file = path.join(directory.path, 'accepted.yaml');
  writeFileSync(file, ['# a comment', 'ignore:', '  a: b', '  c: d', ''].join(end));
  expect(openYaml(file, z.unknown(), '').content).toEqual({ ignore: { a: 'b', c: 'd' } });
});
