/** In format 1, an exploration had options besides its configuration. The first line of its journal has both. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { discoverySchema } from '../../config/index.ts';
import { runFiles } from '../stored/files.ts';

type Fields = Readonly<Record<string, unknown>>;

/** `undefined`: it is no exploration. Of one that has lost its journal, only that is known. */
export function headIn(directory: string): object | undefined {
  const journal = path.join(directory, runFiles.trials);
  if (existsSync(journal)) return JSON.parse(readFileSync(journal, 'utf8').split('\n', 1).join()) as object;
  return existsSync(path.join(directory, runFiles.exploration)) ? {} : undefined;
}

const ofDiscovery = Object.keys(discoverySchema.shape);
const ofConfig = [
  ...['command', 'test', 'readBack', 'acceptFile', 'compareLibraries', 'allowWrites', 'reset', 'crashPoints'],
  ...['killStores', 'budgetMs', 'only', 'skip', 'shard', 'since', 'changed', 'recheck'],
];

export function withOptions(settings: unknown, head: { readonly options?: unknown } | undefined): unknown {
  if (head === undefined) return settings;
  const { config, options: _, ...rest } = settings as { readonly config?: Fields; readonly options?: unknown };
  const options = (head.options ?? {}) as Fields;
  // What is off or empty is absent today.
  const given = (keys: readonly string[]): Fields =>
    Object.fromEntries(keys.flatMap((key) => (options[key] && String(options[key]) ? [[key, options[key]]] : [])));
  const ofOptions = {
    ...given(ofConfig),
    ...(options['hasNoTargetFile'] === true && { discovery: given(ofDiscovery) }),
    ...(options['ages'] === false && { ages: false }),
    ...(options['findsLines'] === false && { findsLines: false }),
  };
  // It had ignored the settings that were meant for a load.
  const { rate, concurrency, arrivals, recoverWithinMs, nemesisIntervalMs, checkers, ...own } = config ?? {};
  const plan = { isExploration: true, isTimeOpen: true, thresholds: [], repeat: 1 };
  return { ...rest, config: { ...own, ...ofOptions, ...plan } };
}
