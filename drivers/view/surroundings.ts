/**
 * Where programs write outside their project: caches, temporary files, the rest of a repository. Safety doesn't depend
 * on this list, because a private view makes everything else read-only.
 */
import { existsSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import path from 'node:path';
import { isWithin, real } from '../../core/util/paths.ts';
import { statsOf } from '../volumes/entries.ts';
import type { Mount } from './mount-table.ts';
import { entriesOf } from './writable.ts';

const ofSystem = /^(?:s?bin|boot|dev|etc|lib\w*|lost\+found|proc|run|sys|usr)$/;

/** Java asks the user database, and not `$HOME`. */
function homeOfAccount(): string {
  try {
    return userInfo().homedir;
  } catch {
    // A container may run under an id that has no account.
    return homedir();
  }
}

const withParents = (file: string): readonly string[] =>
  file === '/' ? [] : [...withParents(path.dirname(file)), file];

/** All paths are real ones. */
export function surroundingsOf(folders: readonly string[], mounts: readonly Mount[]): readonly string[] {
  // A folder with mounts inside needs an overlay for each entry. With containers, /var would need hundreds.
  const isCheap = (folder: string): boolean => !mounts.some(({ point }) => point !== folder && isWithin(point, folder));
  const atTop = entriesOf('/').flatMap((one) => (one.isDirectory() && !ofSystem.test(one.name) ? `/${one.name}` : []));
  // An ordinary user's overlay can't copy up the folders of other users, so one must begin below those.
  const ofSameOwner = folders.flatMap(
    (folder) =>
      withParents(folder).find(
        (one) => statsOf(one)?.uid === statsOf(folder)?.uid && (isCheap(one) || existsSync(`${one}/.git`)),
      ) ?? folder,
  );
  const usual = [homedir(), homeOfAccount(), tmpdir(), '/tmp', '/var/tmp', '/dev/shm'];
  const all = [...[...atTop, '/usr/local'].filter(isCheap), ...ofSameOwner, ...usual];
  return all.map(real).filter((one) => one !== '/' && statsOf(one)?.isDirectory() === true);
}
