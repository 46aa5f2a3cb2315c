/** Finds the target of a configuration: a built-in target by its name, or a user's target by the path of its file. */
import { existsSync } from 'node:fs';
import { messageOf } from '../../core/util/message-of.ts';
import { isTargetFile, UsageError } from '../config/index.ts';
import { loadDefaultExport, missingPackage, whyUnloaded } from '../user-code/index.ts';
import { completeTarget } from './complete-target.ts';
import type { TargetDefinition } from './definition.ts';
import type { Known } from './known.ts';
import { problemIn } from './problem-in.ts';
import type { Target } from './target.ts';

/**
 * Throws a `UsageError` when the file doesn't exist, or contains no valid target. Messages show the path as `shown`.
 */
export async function findTarget(name: string, known: Known, shown = name): Promise<Target> {
  if (isTargetFile(name)) return loadTarget(name, known, shown);
  const found = known.targets.find((target) => target.name === name);
  if (found === undefined) throw new Error(`there is no target ${name}; the configuration should have been rejected`);
  return found;
}

async function loadTarget(file: string, known: Known, shown: string): Promise<Target> {
  if (!existsSync(file)) {
    throw new UsageError({
      code: 'target-file-not-found',
      happened: `there is no ${shown}`,
      expected: 'a file that describes your pipeline, or the name of a target',
      advice: `harness init ${shown}, which writes an example; or harness list targets`,
    });
  }
  const definition = await loadDefaultExport(file, known.packageModules).catch((error: unknown) => {
    throw unreadable(`${shown} could not be loaded: ${whyUnloaded(error)}`, { cause: error });
  });
  if (typeof definition !== 'object' || definition === null)
    throw unreadable(`${shown} has no target as its default export`);
  const problem = problemIn(definition, known);
  if (problem !== undefined) throw unreadable(`the target in ${shown} is incomplete or has a mistake: ${problem}`);
  return { ...completeTarget(definition as TargetDefinition, known.conventions), file };
}

function unreadable(happened: string, options?: ErrorOptions): UsageError {
  return new UsageError(
    {
      code: 'target-file-unreadable',
      happened,
      expected:
        "import { defineTarget } from 'seamproof/target'; export default defineTarget({ name, nodes, clientRole, start })",
      advice: missingPackage(options?.cause) ?? `${pageFor(messageOf(options?.cause))}, which explains each part`,
    },
    options,
  );
}

function pageFor(message: string): string {
  if (message.startsWith('defineJourney')) return 'docs/guides/journeys.md';
  if (message.startsWith('standIn')) return 'docs/guides/stand-ins.md';
  return /^define(Workload|Checker|Nemesis)/.test(message) ? 'docs/guides/extend.md' : 'docs/reference/target.md';
}
