import { chmodSync, cpSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { temporaryDirectory } from './whole-run.ts';

const root = path.resolve(import.meta.dirname, '../..');

/** A folder with `examples/payouts` and the checkout's packages, until the test ends. */
export function copyOfPayouts(): string {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  cpSync(path.join(root, 'examples/payouts'), directory.path, { recursive: true });
  symlinkSync(path.join(root, 'node_modules'), path.join(directory.path, 'node_modules'));
  // Under root, nodes run as nobody.
  chmodSync(directory.path, 0o755);
  return directory.path;
}
