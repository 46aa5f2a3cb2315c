/** A file that the first lane writes once, and for which further lanes wait. */
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const pollMs = 100;

export function postFile(file: string, content: string | Uint8Array): void {
  mkdirSync(path.dirname(file), { recursive: true });
  // A lane must not read half of it.
  writeFileSync(`${file}.new`, content, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}

/** The first lane stops this one if it never gets so far. */
export async function awaitFile(file: string, signal: AbortSignal): Promise<void> {
  while (!existsSync(file)) await sleep(pollMs, undefined, { signal });
}
