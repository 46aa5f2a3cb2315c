/** Reads files of SQLite as `docker cp` does, which needs no shell in the image and works while a container is down. */
import type { IncomingMessage } from 'node:http';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import type { FileStamp, SqliteFile } from '../../../core/contracts/sqlite-files.ts';
import { isOfTools } from '../../volumes/entries.ts';
import { hasHeader, hasWholePages, mainFileOf } from '../../volumes/find-sqlite.ts';

const tarBlock = 512;
/** Each costs a request to the engine. The next search goes on with the rest. */
const filesPerSearch = 50;
const deleted = 2;

export function fileInContainer(container: Docker.Container, file: string): Pick<SqliteFile, 'stampOf' | 'read'> {
  return {
    async stampOf(part) {
      const response = await unlessAbsent(container.infoArchive({ path: file + part }));
      return response && stampIn(response.resume());
    },
    async read(part) {
      const response = await unlessAbsent(container.getArchive({ path: file + part }));
      const stamp = response && stampIn(response);
      if (response === undefined || stamp === undefined) return void response?.destroy();
      // A tar archive ends with the padded content of its last file, and two empty blocks.
      const tar = await buffer(response);
      return tar.subarray(-(Math.ceil(stamp.size / tarBlock) + 2) * tarBlock).subarray(0, stamp.size);
    },
  };
}

/** Returns a search among the files that a container has written outside its mounts, as `docker diff` lists them. */
export function searchOfOwnFiles(node: string, container: Docker.Container): () => Promise<readonly SqliteFile[]> {
  const judged = new Set<string>();
  const found: SqliteFile[] = [];
  return async () => {
    const { Mounts } = await container.inspect();
    // Without changes the engine responds with `null`, for which dockerode returns the bytes of the response.
    const response: unknown = await container.changes();
    const changes = (Array.isArray(response) ? response : []) as readonly { Path: string; Kind: number }[];
    const noFiles = new Set([
      ...changes.map(({ Path }) => path.posix.dirname(Path)),
      ...Mounts.map((one) => one.Destination),
    ]);
    const files = [...new Set(changes.flatMap(({ Path, Kind }) => (Kind === deleted ? [] : mainFileOf(Path))))]
      .filter((file) => !noFiles.has(file) && !judged.has(file) && !file.split('/').some(isOfTools))
      .sort((a, b) => rankOf(a) - rankOf(b));
    for (const file of files.slice(0, filesPerSearch)) {
      const access = fileInContainer(container, file);
      const stamp = await access.stampOf('');
      // A database is empty until its first table is made.
      if (stamp?.size === 0) continue;
      const bytes = stamp && hasWholePages(stamp.size) && (await access.read(''));
      if (bytes && hasHeader(bytes)) found.push({ ...access, id: `${node}:${file}`, nodes: [node], isShared: false });
      judged.add(file);
    }
    return found;
  };
}

/** Caches of compiled code have thousands of files, and lie deep. */
const rankOf = (file: string): number => (/\.db$|sqlite/i.test(file) ? 0 : file.split('/').length);

function stampIn({ headers }: IncomingMessage): FileStamp | undefined {
  const text = Buffer.from(String(headers['x-docker-container-path-stat']), 'base64').toString();
  const { size, mode, mtime } = JSON.parse(text) as { size: number; mode: number; mtime: string };
  // In Go's FileMode, the high bits mark folders, links and the like.
  return mode < 2 ** 24 ? { size, changedMs: Date.parse(mtime) } : undefined;
}

async function unlessAbsent(asked: Promise<unknown>): Promise<IncomingMessage | undefined> {
  try {
    return (await asked) as IncomingMessage;
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode === 404) return undefined;
    throw error;
  }
}
