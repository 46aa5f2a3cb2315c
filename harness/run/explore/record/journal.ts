/** `trials.jsonl`: the settings of an exploration, then a line for each trial. `--resume` goes on from it. */

import { appendFileSync, realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import type { Trial } from '../../../../core/evidence/exploration.ts';
import { readJsonLines } from '../../../../core/history/index.ts';
import { resolvedConfigSchema, UsageError } from '../../../config/index.ts';
import { type Earlier, type ExploreSettings, exploreOptionsSchema } from '../../../explore/index.ts';
import { secretsOf } from '../../secrets.ts';
import { runFiles } from '../../stored/files.ts';
import { locatedConfig, storedConfig } from '../../stored/project-paths.ts';
import { maskedSettings, realSettings } from '../../stored/unmasked.ts';

const head = z.object({
  config: resolvedConfigSchema,
  workingDirectory: z.string().optional(),
  options: exploreOptionsSchema,
});

/** Returns the function that adds a trial. */
export function openJournal(
  directory: string,
  { config, options, done }: ExploreSettings,
  secrets = secretsOf(config),
): (trial: Trial) => void {
  const append = (value: object): void =>
    appendFileSync(path.join(directory, runFiles.trials), `${JSON.stringify(value)}\n`);
  const add = (trial: Trial): void => append(secrets.shown(trial));
  append(maskedSettings(directory, { ...storedConfig(config, directory), options }, secrets));
  for (const trial of done) add(trial);
  return add;
}

/**
 * Trials with any other ending are made again, because the accept file may have changed. The settings stay masked
 * unless they are to be `resumed`.
 */
export async function readJournal(directory: string, purpose?: 'resumed'): Promise<ExploreSettings> {
  try {
    const [first, ...trials] = (await readJsonLines(path.join(directory, runFiles.trials), (value) => value as Trial))
      .values;
    const masked = head.parse(first);
    const { options, ...stored } = purpose === 'resumed' ? realSettings(directory, masked) : masked;
    const latest = new Map(trials.map((trial) => [trial.name, trial]));
    const done = [...latest.values()].filter(({ status, endings }) => status === 'made' && endings.length === 0);
    return { config: locatedConfig(stored, realpathSync(directory)), options, done };
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    const expected = `a run of \`harness explore\`, which has ${runFiles.trials}`;
    throw new UsageError({ code: 'run-not-found', happened: `${directory} holds no exploration`, expected }, { cause });
  }
}

const earlier = z.object({
  journeys: z.array(z.looseObject({ name: z.string(), seams: z.array(z.looseObject({ request: z.string() })) })),
  trials: z.array(z.looseObject({ name: z.string(), endings: z.array(z.string()) })),
});

/** For `--since`. It needs only this one file, so that a CI cache stays small. */
export async function readEarlier(directory: string): Promise<Earlier> {
  try {
    return earlier.parse(
      JSON.parse(await readFile(path.join(directory, runFiles.exploration), 'utf8')),
    ) as unknown as Earlier;
  } catch (cause) {
    const expected = `a run of \`harness explore\`, which has ${runFiles.exploration}`;
    throw new UsageError(
      { code: 'run-not-found', happened: `--since ${directory} holds no exploration`, expected },
      { cause },
    );
  }
}
