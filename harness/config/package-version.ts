/**
 * Reads the version from this package's package.json. It searches parent folders, because compiled files lie deeper
 * than their source.
 */
import { readFileSync } from 'node:fs';

export function packageVersion(): string {
  for (
    let directory = new URL('.', import.meta.url);
    directory.pathname !== '/';
    directory = new URL('..', directory)
  ) {
    const { name, version } = readManifest(new URL('package.json', directory));
    if (name === 'seamproof' && version !== undefined) return version;
  }
  return 'unknown';
}

function readManifest(file: URL): { readonly name?: string; readonly version?: string } {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as { readonly name?: string; readonly version?: string };
  } catch {
    return {};
  }
}
