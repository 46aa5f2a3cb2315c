/** Loads the file of `--map`. */
import { existsSync } from 'node:fs';
import type { EntryMap } from '../../../core/formats/mapped/operations.ts';
import { UsageError } from '../../config/index.ts';
import { packageModules } from '../../package-modules.ts';
import { loadDefaultExport, whyUnloaded } from '../../user-code/index.ts';

export async function loadMap(file: string): Promise<EntryMap> {
  if (!existsSync(file)) throw unusable(`there is no ${file}`);
  const map = await loadDefaultExport(file, packageModules).catch((cause: unknown) => {
    throw unusable(`${file} could not be loaded: ${whyUnloaded(cause)}`, cause);
  });
  if (typeof map !== 'function') throw unusable(`the default export of ${file} is no function`);
  return map as EntryMap;
}

function unusable(happened: string, cause?: unknown): UsageError {
  const expected = 'for --map, a file such as: export default (entry) => ({ process, type, f, value })';
  return new UsageError({ code: 'definitions-unreadable', happened, expected }, { cause });
}
