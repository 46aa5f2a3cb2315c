/** `trials.jsonl`: the settings of an exploration, then a line for each trial. `--resume` goes on from it. */
import { appendFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import type { Trial } from '../../../core/evidence/exploration.ts';
import { readJsonLines } from '../../../core/history/index.ts';
import { type ResolvedConfig, resolvedConfigSchema, UsageError } from '../../config/index.ts';
import { type ExploreOptions, exploreOptionsSchema } from '../../explore/options.ts';
import { runFiles } from '../stored/files.ts';
import { locatedConfig, storedConfig } from '../stored/project-paths.ts';

export interface ExploreSettings {
  readonly config: ResolvedConfig;
  readonly options: ExploreOptions;
  /** Trials that have held in an exploration that was stopped. */
  readonly done: readonly Trial[];
}

const head = z.object({
  config: resolvedConfigSchema,
  workingDirectory: z.string().optional(),
  options: exploreOptionsSchema,
});

/** Returns the function that adds a trial. */
export function openJournal(directory: string, { config, options, done }: ExploreSettings): (trial: Trial) => void {
  const append = (value: object): void =>
    appendFileSync(path.join(directory, runFiles.trials), `${JSON.stringify(value)}\n`);
  for (const value of [{ ...storedConfig(config, directory), options }, ...done]) append(value);
  return append;
}

/** Trials with any other ending are made again, because the accept file may have changed. */
export async function readJournal(directory: string): Promise<ExploreSettings> {
  try {
    const [first, ...trials] = (await readJsonLines(path.join(directory, runFiles.trials), (value) => value as Trial))
      .values;
    const { options, ...stored } = head.parse(first);
    const latest = new Map(trials.map((trial) => [trial.name, trial]));
    const done = [...latest.values()].filter(({ status, endings }) => status === 'made' && endings.length === 0);
    return { config: locatedConfig(stored, realpathSync(directory)), options, done };
  } catch (cause) {
    const expected = `a run of \`harness explore\`, which has ${runFiles.trials}`;
    throw new UsageError({ code: 'run-not-found', happened: `${directory} holds no exploration`, expected }, { cause });
  }
}
