import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { ProjectFiles } from '../project-files.ts';

/** It is deleted when the test ends. */
export function projectOf(files: Readonly<Record<string, string>>): ProjectFiles {
  const root = mkdtempSync(path.join(tmpdir(), 'lines-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  }
  return new ProjectFiles(root);
}
