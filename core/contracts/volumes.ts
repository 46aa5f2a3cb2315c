/** A folder in which the services of a compose file keep files that outlast a restart. */
export interface Volume {
  /** Those that may write to it. */
  readonly nodes: readonly string[];
  /** The last part of its path in the container, or `DATA_DIR`. */
  readonly name: string;
  /** It is the user's own folder, so other runs on this machine write to it too. */
  readonly isShared: boolean;
  /** The first call only notes what is there. */
  list(): Promise<Listing>;
}

export interface Listing {
  /** Those that are new or have changed since the first call. */
  readonly files: readonly ListedFile[];
  /** The same for databases of SQLite. Neither they nor their journals are among `files`. */
  readonly databases?: readonly string[];
  /** Folders that were not entered, because their names suggest no lasting data. */
  readonly skipped: readonly string[];
  /** It has more files and folders than this, so the listing is not complete. */
  readonly exceeds?: number;
}

export interface ListedFile {
  /** From the root of the volume. */
  readonly path: string;
  readonly size: number;
  /** A database rewrites its file at the same size. */
  readonly changedMs: number;
  /** It was written to after it was first seen. */
  readonly isRewritten: boolean;
}

/** Many services write a new file there for each request, and lose nothing if it is missing. */
export const namesTransientData = (folder: string): boolean =>
  /^[._]?(?:caches?|te?mp|logs?|sessions?|index(?:es|ers)?|indices)$/i.test(folder);
