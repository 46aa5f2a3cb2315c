import { chmodSync, cpSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { temporaryDirectory } from './whole-run.ts';

const root = path.resolve(import.meta.dirname, '../..');

export const copyOfPayouts = (): string => copyOfExample('payouts');

/** A folder with that example and the checkout's packages, until the test ends. */
export function copyOfExample(name: string): string {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  const filter = (file: string): boolean => !['installed', 'runs'].includes(path.basename(file));
  cpSync(path.join(root, 'examples', name), directory.path, { recursive: true, filter });
  symlinkSync(path.join(root, 'node_modules'), path.join(directory.path, 'node_modules'));
  // Under root, nodes run as nobody.
  chmodSync(directory.path, 0o755);
  return directory.path;
}
