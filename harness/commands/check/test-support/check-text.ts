import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { checkFile } from '../check-file.ts';
import type { CheckOptions } from '../options.ts';
import type { Check } from '../protocol.ts';
import { runStages } from '../stages.ts';

/** `checkFile` in this thread, which needs no build. */
export const checkHere = (file: string, options: CheckOptions): Promise<Check> =>
  checkFile(file, options, { name: path.basename(file), runner: runStages });

/** Checks a file called `history` with this text, or with these entries as JSON lines. */
export async function checkText(content: string | readonly unknown[], options: CheckOptions = {}): Promise<Check> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-check-'));
  const file = path.join(directory, 'history');
  writeFileSync(
    file,
    typeof content === 'string' ? content : content.map((entry) => `${JSON.stringify(entry)}\n`).join(''),
  );
  try {
    return await checkHere(file, options);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export type TimedCall = readonly [
  process: number,
  f: string,
  argument: unknown,
  result: unknown,
  from: number,
  to: number,
];

export const eventsOf = (...calls: readonly TimedCall[]): readonly object[] =>
  calls
    .flatMap(([process, f, argument, result, from, to]) => [
      { process, type: 'invoke', f, value: argument, time: from },
      { process, type: 'ok', f, value: result, time: to },
    ])
    .sort((a, b) => a.time - b.time);
