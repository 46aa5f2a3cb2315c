/** Compares paths of this machine. */
import { realpathSync } from 'node:fs';
import path from 'node:path';

/** Also true for the folder itself. */
export function isWithin(inner: string, outer: string): boolean {
  return path.relative(outer, inner).split(path.sep)[0] !== '..';
}

/** Resolves symbolic links as far as the path exists. */
export function real(file: string): string {
  try {
    return realpathSync(file);
  } catch {
    return path.dirname(file) === file ? file : path.join(real(path.dirname(file)), path.basename(file));
  }
}
