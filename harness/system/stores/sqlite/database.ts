/** One database of SQLite through a run. It is read again only when its files have changed. */
import { isDeepStrictEqual } from 'node:util';
import type { SqliteFile } from '../../../../core/contracts/sqlite-files.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { rowsMax, type Snapshot, type Table, tooLarge } from '../state.ts';
import { copyOf, type Stamps, stampsOf } from './copy.ts';
import { type Content, contentOf } from './tables.ts';

export interface DatabaseOptions {
  isIgnored(name: string): boolean;
  /** Other lanes run on this machine. */
  readonly hasLanes: boolean;
  /** When the run began, since 1970. */
  readonly startedMs: number;
}

/** At first sight. Every change costs a whole copy. */
const megabytesMax = 64;

export class SqliteDatabase {
  readonly name: string;
  file: SqliteFile;
  content: Content | undefined;
  /** It was written to during the run. A project may have others lying around, which are left alone. */
  isUsed = false;
  /** How often it was found changed. */
  version = 0;
  readonly #options: DatabaseOptions;
  #stamps: Stamps | undefined;
  /** What can't be read at first stays unread, or all its rows would look new. */
  #obstacle: string | undefined;
  readonly #tooLarge = new Set<string>();

  constructor(name: string, file: SqliteFile, options: DatabaseOptions) {
    this.name = name;
    this.file = file;
    this.#options = options;
    if (file.isShared && options.hasLanes)
      this.#obstacle = 'other lanes write to the same file of SQLite, so use `privateFiles` or --lanes 1';
  }

  get tables(): readonly Table[] {
    return [...(this.content?.copies.values() ?? [])];
  }

  /** Never rejects. */
  async read(hasNamesake: boolean): Promise<Snapshot> {
    const { name } = this;
    try {
      await this.#refresh(hasNamesake);
    } catch (error) {
      const reason = `its file of SQLite can't be read (${messageOf(error)})`;
      if (this.content !== undefined) return { tables: [], unread: [{ name, reason }] };
      this.#obstacle ??= reason;
    }
    if (this.#obstacle !== undefined)
      return { tables: [], unread: this.isUsed ? [{ name, reason: this.#obstacle, isTooLarge: true }] : [] };
    return {
      tables: this.tables,
      unread: [...this.#tooLarge].map((table) => tooLarge(table, `it has changed, and has more than ${rowsMax} rows`)),
    };
  }

  async #refresh(hasNamesake: boolean): Promise<void> {
    const stamps = await stampsOf(this.file);
    if (isDeepStrictEqual(stamps, this.#stamps)) return;
    this.isUsed ||= this.#stamps !== undefined || stamps.some((one) => one && one.changedMs >= this.#options.startedMs);
    if (this.#obstacle !== undefined) return;
    const earlier = this.content;
    if (earlier === undefined) {
      this.#stamps = stamps;
      if ((stamps[0]?.size ?? 0) > megabytesMax * 2 ** 20) throw new Error(`it has more than ${megabytesMax} MB`);
    }
    const copy = await copyOf(this.file, stamps);
    const content = await contentOf(copy, {
      store: this.name,
      earlier,
      hasNamesake,
      isIgnored: this.#options.isIgnored,
    });
    for (const table of earlier === undefined ? [] : [...earlier.large.keys(), ...content.large.keys()])
      if (earlier?.large.get(table) !== content.large.get(table)) this.#tooLarge.add(table);
    this.content = content;
    this.#stamps = copy.stamps;
    this.version += 1;
  }
}
