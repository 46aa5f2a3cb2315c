/** For `replay` and `shrink`: finds the system of a stored run that had a command. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { quoted, type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { StoredConfig } from '../../runs/index.ts';
import { writeTarget } from './write-target.ts';

/**
 * Generates the target again, from the run's flags. The file that the run had names the folder of its checkout, and is
 * not in the artifact of a CI job. The result is empty if the run had a target of the user's.
 */
export function rediscover(
  stored: StoredConfig,
  runDirectory: string,
  here: string,
  runsDirectory: string,
): Partial<Pick<ResolvedConfig, 'target'>> {
  const { command, discovery, attach } = stored.config;
  if (command === undefined) return {};
  refuseOtherDirectory(stored, runDirectory, here);
  if (discovery === undefined) return {};
  const { stripeWebhook, ...options } = discovery;
  return {
    target: writeTarget(here, runsDirectory, options, command, { stripeWebhook, isAttached: attach !== undefined }),
  };
}

/** Elsewhere, the same words could run another script against another system. A run that was moved can't tell. */
function refuseOtherDirectory({ config, workingDirectory }: StoredConfig, runDirectory: string, here: string): void {
  const origin = path.resolve(runDirectory, workingDirectory);
  const isInProject =
    path.resolve(origin, config.runsDirectory, config.name) === path.dirname(runDirectory) &&
    existsSync(path.resolve(origin, config.target));
  if (!isInProject || origin === here) return;
  throw new UsageError({
    code: 'run-unreadable',
    happened: `the command of this run was given in ${origin}`,
    expected: 'the same working directory',
    advice: `cd ${quoted(origin)}`,
  });
}
