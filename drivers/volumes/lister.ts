/**
 * Lists the files of a volume again and again, in the harness or in a container. An exploration does that several times
 * in each trial, so a folder is read again only if its time has changed, and old files are looked at in turns.
 */
import type { Dirent } from 'node:fs';
import path from 'node:path';
import { type ListedFile, type Listing, namesTransientData } from '../../core/contracts/volumes.ts';
import { entriesOf, isOfTools, statsOf } from './entries.ts';
import { isSqlite, mainFileOf } from './find-sqlite.ts';

/** Files and folders of one volume: at the first listing, and later. */
interface Limits {
  readonly first: number;
  readonly later: number;
}

const usualLimits: Limits = { first: 20_000, later: 100_000 };

/** A file may still be growing. And the times of a file system are coarse, so a second change may leave them equal. */
const recentMs = 3000;
const oldFilesPerListing = 100;

interface Folder {
  readonly changedMs: number;
  readonly isSettled: boolean;
  readonly folders: readonly string[];
  readonly files: readonly string[];
}

interface File extends ListedFile {
  /** It is as the first listing found it. */
  readonly isOriginal: boolean;
  readonly isOfSqlite: boolean;
}

export class Lister {
  readonly #root: string;
  readonly #leftOut: readonly string[];
  readonly #limits: Limits;
  /** Both by their paths from the root. */
  #folders = new Map<string, Folder>();
  #files = new Map<string, File>();
  #listings = 0;

  /** `leftOut`: folders, by their paths from the root. */
  constructor(root: string, leftOut: readonly string[] = [], limits = usualLimits) {
    this.#limits = limits;
    this.#root = root;
    this.#leftOut = leftOut;
  }

  list(): Listing {
    const limit = this.#listings === 0 ? this.#limits.first : this.#limits.later;
    const turns = Math.ceil(this.#files.size / oldFilesPerListing) || 1;
    const nowMs = Date.now();
    const folders = new Map<string, Folder>();
    const files = new Map<string, File>();
    const skipped: string[] = [];
    const waiting = [''];
    // The loop also visits what it adds.
    for (const place of waiting) {
      const folder = this.#folderAt(place, nowMs);
      if (folder === undefined) continue;
      if (waiting.length + files.size + folder.files.length > limit) return { files: [], skipped: [], exceeds: limit };
      folders.set(place, folder);
      for (const inner of folder.folders) (namesTransientData(path.basename(inner)) ? skipped : waiting).push(inner);
      for (const inner of folder.files) {
        const file = this.#fileAt(inner, nowMs, (files.size + this.#listings) % turns === 0);
        if (file !== undefined) files.set(inner, file);
      }
    }
    this.#folders = folders;
    this.#files = files;
    this.#listings += 1;
    const changed = [...files.values()].filter(({ isOriginal }) => !isOriginal);
    const databases = changed.flatMap(({ path, isOfSqlite }) => (isOfSqlite ? mainFileOf(path) : []));
    const others = changed.filter(({ path }) => !databases.includes(mainFileOf(path)));
    return {
      skipped,
      files: others.map(({ path, size, changedMs, isRewritten }) => ({ path, size, changedMs, isRewritten })),
      ...(databases.length > 0 && { databases }),
    };
  }

  #folderAt(place: string, nowMs: number): Folder | undefined {
    // With its slash, the root may be a link.
    const folder = `${this.#root}/${place}`;
    const stats = statsOf(folder);
    if (stats === undefined) return undefined;
    const known = this.#folders.get(place);
    if (known?.isSettled === true && known.changedMs === stats.ctimeMs) return known;
    const entries = entriesOf(folder);
    const pathOf = ({ name }: Dirent): string => (place === '' ? name : `${place}/${name}`);
    const inner = entries.filter((entry) => entry.isDirectory() && !isOfTools(entry.name)).map(pathOf);
    return {
      changedMs: stats.ctimeMs,
      isSettled: nowMs - stats.ctimeMs > recentMs,
      folders: inner.filter((one) => !this.#leftOut.includes(one)),
      files: entries.filter((entry) => entry.isFile()).map(pathOf),
    };
  }

  #fileAt(place: string, nowMs: number, hasTurn: boolean): File | undefined {
    const known = this.#files.get(place);
    if (known?.isRewritten === false && !hasTurn && nowMs - known.changedMs > recentMs) return known;
    const stats = statsOf(`${this.#root}/${place}`);
    if (stats === undefined) return undefined;
    const { size, ctimeMs: changedMs } = stats;
    if (known?.changedMs === changedMs && known.size === size) return known;
    const isOriginal = this.#listings === 0;
    const isOfSqlite = !isOriginal && isSqlite(`${this.#root}/${mainFileOf(place)}`);
    return { path: place, size, changedMs, isOriginal, isOfSqlite, isRewritten: known !== undefined };
  }
}
