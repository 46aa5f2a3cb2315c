/** The flags that work on the findings of a stored run. */
import { defined } from '../../../core/util/defined.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { Arguments, Flag, RegistryContext } from '../command.ts';
import { configOf } from '../config-of.ts';

export const ofStoredRun = ['review', 'rejudge', 'record-known'];

const outputFlags = ['quiet', 'verbose', 'json', 'reporter', 'add-reporter'];

/** How the results are shown is all that such a command takes from its own settings. */
export async function outputOf(args: Arguments, context: RegistryContext): Promise<Partial<ResolvedConfig>> {
  const given = Object.fromEntries([...outputFlags, 'config'].map((flag) => [flag, args[flag]]));
  const { quiet, verbose, json, reporters } = await configOf(given, context);
  return { quiet, verbose, json, reporters };
}

/** For a command that takes its settings from a stored run, as `why` says. */
export function refuseFlagsBut(own: readonly string[], args: Arguments, why: string, advice?: string): void {
  const allowed = ['_', '$0', 'repeat', 'resume', 'lanes', ...outputFlags, ...own];
  const extra = Object.keys(args).find((flag) => args[flag] !== undefined && !allowed.includes(flag));
  if (extra === undefined) return;
  const happened = `${why}, so it takes no ${extra === 'command' ? extra : `--${extra}`}`;
  throw new UsageError({ code: 'conflicting-settings', happened, ...defined({ advice }) });
}

const group = 'Findings of an earlier run';

export const findingFlags: readonly Flag[] = [
  {
    name: 'recheck',
    group,
    kind: 'list',
    placeholder: 'id|all',
    description: 'After a fix: repeat the faults that showed this finding, or all, and say whether it is fixed',
  },
  {
    name: 'review',
    group,
    kind: 'switch',
    description: 'Answer the questions of the last run, write the accept file, and judge it again',
  },
  {
    name: 'rejudge',
    group,
    kind: 'switch',
    description: 'Apply the accept file to the last run, without starting anything',
  },
  {
    name: 'record-known',
    group,
    kind: 'switch',
    description: 'Add the findings and questions of the last run to explore.known.yaml; then only new ones fail',
  },
  {
    name: 'resume',
    group,
    kind: 'value',
    placeholder: 'run',
    description:
      'Continue this run, skipping the faults that it has passed. With one of these four flags: take this run, and not the last',
  },
];
