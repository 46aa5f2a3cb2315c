/** Reads folders that services write to meanwhile. */
import { type Dirent, lstatSync, readdirSync, type Stats } from 'node:fs';

export const isOfTools = (folder: string): boolean => /^(?:node_modules|__pycache__|\.git|\.?venv)$/.test(folder);

/** A service removes files at any time, and the harness may lack the right to read some. */
export function unlessGone<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (/^(?:ENOENT|ENOTDIR|EACCES|EPERM|ESRCH|ELOOP)$/.test(String((error as NodeJS.ErrnoException).code)))
      return undefined;
    throw error;
  }
}

export const statsOf = (file: string): Stats | undefined => unlessGone(() => lstatSync(file));

export const entriesOf = (folder: string): readonly Dirent[] =>
  unlessGone(() => readdirSync(folder, { withFileTypes: true })) ?? [];
