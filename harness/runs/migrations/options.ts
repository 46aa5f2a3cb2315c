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
  const { config, options: _, ...rest } = settings as { readonly config?: object; readonly options?: unknown };
  const options = (head.options ?? {}) as Fields;
  // What is off or empty is absent today.
  const given = (keys: readonly string[]): Fields =>
    Object.fromEntries(keys.flatMap((key) => (options[key] && String(options[key]) ? [[key, options[key]]] : [])));
  const own = {
    ...given(ofConfig),
    ...(options['hasNoTargetFile'] === true && { discovery: given(ofDiscovery) }),
    ...(options['ages'] === false && { ages: false }),
    ...(options['findsLines'] === false && { findsLines: false }),
  };
  return { ...rest, config: { ...config, ...own, isExploration: true, isTimeOpen: true } };
}
