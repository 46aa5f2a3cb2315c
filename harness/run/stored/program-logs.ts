/** Masks what the user's own programs have printed: clients, commands as journeys, and `--reset`. */
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { readdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import type { Secrets } from '../../../core/secrets/index.ts';
import { runFiles } from './files.ts';

/** Only once the run is judged: the programs write these files themselves, and assertions are read from them. */
export async function maskProgramLogs(directory: string, secrets: Secrets): Promise<void> {
  const parts = (await readdir(directory)).filter((name) => name === runFiles.control || /^copy-\d+$/.test(name));
  const files = ['.', ...parts].flatMap((part) =>
    [runFiles.clientLog, runFiles.resetLog].map((name) => path.join(directory, part, name)),
  );
  for (const file of files.filter((one) => existsSync(one))) {
    await pipeline(
      async function* () {
        for await (const line of createInterface(createReadStream(file))) yield `${secrets.shown(line)}\n`;
      },
      createWriteStream(`${file}.masked`),
    );
    await rename(`${file}.masked`, file);
  }
}
