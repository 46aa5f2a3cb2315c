/** `--recheck`: finds the exploration that has the finding, and repeats its trials with the settings of that run. */

import { flagOf } from '../../config/index.ts';
import type { ExploreSettings } from '../../plan/index.ts';
import { runFiles } from '../../runs/index.ts';
import { readEarlier, readJournal } from '../../trials/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { refuseFlagsBut } from '../findings/flags.ts';
import { configOfRecheck, runToRecheck, storedRuns } from '../findings/stored-runs.ts';

export async function recheckSettingsOf(args: Arguments, context: RegistryContext): Promise<ExploreSettings> {
  const own = ['recheck', 'target-option', flagOf('runsDirectory')];
  refuseFlagsBut(own, args, '--recheck uses the settings of the run that has the finding');
  const runs = await storedRuns(args, context, [runFiles.exploration, runFiles.trials]);
  const { directory, findings } = await runToRecheck(args, runs, readEarlier, 'explore');
  const { config, options } = await readJournal(directory, 'resumed');
  const { budgetMs, shard, since, changed: _, lane, claims, ...shaping } = options;
  return {
    config: await configOfRecheck(config, args, context),
    options: {
      ...shaping,
      only: [...new Set(findings.flatMap(({ trials }) => trials.map(({ name }) => name)))],
      recheck: { run: directory, ids: findings.map(({ id }) => id) },
    },
    done: [],
  };
}
