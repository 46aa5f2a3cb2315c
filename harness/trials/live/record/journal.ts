/** `trials.jsonl`: the settings of an exploration, then its log, an entry on each line. */

import { appendFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { readJsonLines } from '../../../../core/history/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { resolvedConfigSchema, UsageError } from '../../../config/index.ts';
import { type ExploreSettings, exploreOptionsSchema } from '../../../plan/index.ts';
import {
  locatedConfig,
  logIn,
  maskedSettings,
  readEffects,
  readExploration,
  realSettings,
  runFiles,
  secretsOf,
  storedConfig,
  versioned,
} from '../../../runs/index.ts';
import type { Entry, Log } from '../../verdict/index.ts';

const head = z.object({
  config: resolvedConfigSchema,
  workingDirectory: z.string(),
  options: exploreOptionsSchema,
});

/** Returns the function that adds entries. */
export function openJournal(
  directory: string,
  { config, options }: Omit<ExploreSettings, 'done'>,
  secrets = secretsOf(config),
): (entries: Log) => void {
  const file = path.join(directory, runFiles.trials);
  const settings = maskedSettings(directory, { ...storedConfig(config, directory), options }, secrets);
  appendFileSync(file, `${JSON.stringify(versioned(settings))}\n`);
  return appenderTo(file, secrets);
}

/** A run of `harness test` has its settings in other files, and only its log in this one. */
export const openJournalOfLoad = (directory: string, secrets: Secrets): ((entries: Log) => void) =>
  appenderTo(path.join(directory, runFiles.attempts), secrets);

export const readJournalOfLoad = async (directory: string): Promise<Log> =>
  (await readJsonLines(path.join(directory, runFiles.attempts), (value) => value as Entry)).values;

const appenderTo =
  (file: string, secrets: Secrets) =>
  (entries: Log): void => {
    for (const entry of secrets.shown(entries)) appendFileSync(file, `${JSON.stringify(entry)}\n`);
  };

export interface Journal extends Omit<ExploreSettings, 'done'> {
  readonly log: Log;
}

/** The settings stay masked unless they are to be `resumed`. */
export async function readJournal(directory: string, purpose?: 'resumed'): Promise<Journal> {
  try {
    const { values } = await readJsonLines(path.join(directory, runFiles.trials), (value) => value as object);
    const log = logIn<Entry>(directory, values);
    const masked = head.parse(values[0]);
    const { options, ...stored } = purpose === 'resumed' ? realSettings(directory, masked) : masked;
    return { config: locatedConfig(stored, realpathSync(directory)), options, log };
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    const expected = `a run of \`harness explore\`, which has ${runFiles.trials}`;
    throw new UsageError({ code: 'run-not-found', happened: `${directory} holds no exploration`, expected }, { cause });
  }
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
    const expected = `a run of \`harness explore\`, which has ${exploration}, or of \`harness test\` with ${effects}`;
    throw new UsageError({ code: 'run-not-found', happened: `${directory} holds no exploration`, expected }, { cause });
  }
}
