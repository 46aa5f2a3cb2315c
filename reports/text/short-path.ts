import path from 'node:path';

/** Relative to the working directory, if it is inside it. */
export function shortPath(directory: string): string {
  const relative = path.relative(process.cwd(), directory);
  return relative === '' ? '.' : relative.startsWith('..') ? directory : relative;
}
