/** The databases of SQLite that services keep. The harness only copies their files, and takes none of their locks. */

/** What the names of a database's files end in. The `-shm` is only an index of the `-wal`. */
export const sqliteParts = ['', '-journal', '-wal'] as const;
export type SqlitePart = (typeof sqliteParts)[number];

export interface FileStamp {
  readonly size: number;
  /** Since 1970. */
  readonly changedMs: number;
}

export interface SqliteFile {
  /** The same in every search. It ends in the file's path. */
  readonly id: string;
  /** Those that are known to use it. */
  readonly nodes: readonly string[];
  /** The `Volume` that it lies in. */
  readonly volume?: { readonly nodes: readonly string[]; readonly name: string } | undefined;
  /** Other runs on this machine write to it too. */
  readonly isShared: boolean;
  /** `undefined`: there is no such file. */
  stampOf(part: SqlitePart): Promise<FileStamp | undefined>;
  read(part: SqlitePart): Promise<Buffer | undefined>;
}
