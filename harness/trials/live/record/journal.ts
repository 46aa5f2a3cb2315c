/** The journal of a run: its log, with an entry on each line. */

import { appendFileSync, existsSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { readJsonLines } from '../../../../core/history/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { type ResolvedConfig, UsageError } from '../../../config/index.ts';
import { logIn, readEffects, readExploration, runFiles } from '../../../runs/index.ts';
import type { Entry, Log } from '../../verdict/index.ts';

interface Writer {
  readonly directory: string;
  readonly config: Pick<ResolvedConfig, 'isExploration'>;
  readonly secrets: Secrets;
}

export function addToJournal({ directory, config, secrets }: Writer, entries: Log): void {
  const lines = secrets.shown(entries).map((entry) => `${JSON.stringify(entry)}\n`);
  appendFileSync(path.join(directory, config.isExploration ? runFiles.trials : runFiles.attempts), lines.join(''));
}

/** `undefined`: the run has none. */
export const journalIn = (directory: string): string | undefined =>
  [runFiles.trials, runFiles.attempts].map((name) => path.join(directory, name)).find((file) => existsSync(file));

/** Empty if the run has ended before its system had started. */
export async function readJournal(directory: string): Promise<Log> {
  const file = journalIn(directory);
  return file === undefined
    ? []
    : logIn<Entry>(directory, (await readJsonLines(file, (value) => value as object)).values);
}

const earlier = z.looseObject({
  journeys: z.array(z.looseObject({ name: z.string(), seams: z.array(z.looseObject({ request: z.string() })) })),
  trials: z.array(z.looseObject({ name: z.string(), endings: z.array(z.string()) })),
});

/** For `--since` and `--recheck`. It needs only one file of that run, so that a CI cache stays small. */
export async function readEarlier(directory: string): Promise<Exploration> {
  const { exploration, effects } = runFiles;
  try {
    return earlier.parse(readEffects(directory)?.judged ?? readExploration(directory)) as unknown as Exploration;
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    const expected = `a run of a command or of journeys, which has ${exploration} or ${effects}`;
    throw new UsageError({ code: 'run-not-found', happened: `${directory} holds no exploration`, expected }, { cause });
  }
}
