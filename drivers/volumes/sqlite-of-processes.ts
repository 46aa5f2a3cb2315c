/**
 * Finds the databases of SQLite of services that run as processes: in their volumes and folders, and elsewhere if a
 * process has one open or a variable names it.
 */
import { readFileSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import type { SqliteFile } from '../../core/contracts/sqlite-files.ts';
import { isWithin, real } from '../../core/util/paths.ts';
import { entriesOf, statsOf, unlessGone } from './entries.ts';
import { findSqlite, isSqlite } from './find-sqlite.ts';
import { foldersOfProcesses, type ProcessFolders } from './of-processes.ts';
import { isOfSystem } from './system-folders.ts';

interface ProcessNode {
  readonly name: string;
  readonly env: Readonly<Record<string, string>>;
  /** Of its main process. */
  readonly pid: number | undefined;
}

export function sqliteOfProcesses(nodes: readonly ProcessNode[], options: ProcessFolders): readonly SqliteFile[] {
  const { services, inView } = options;
  const volumes = foldersOfProcesses(
    nodes.map(({ name }) => name),
    options,
  ).toSorted((a, b) => b.folder.length - a.folder.length);
  const writable = (services?.files.writable ?? []).map((folder) => real(folder)).filter((one) => !isOfSystem(one));
  const roots = [...new Set([...volumes.map(({ folder }) => folder), ...writable])];
  const others = services === undefined ? roots : [real(services.runsDirectory), ...roots];
  const inRoots = roots.flatMap((root) =>
    findSqlite(
      inView(root),
      others.map((other) => path.relative(root, other)),
    ).map((file) => path.join(root, file)),
  );
  const uses = nodes.map(({ name, env, pid }) => {
    const pids = pid === undefined ? [] : withDescendants(String(pid));
    const folders = pids.flatMap((one) => linkAt(`/proc/${one}/cwd`));
    const named = Object.values(env).flatMap((value) => pathsIn(value, folders));
    const files = [...new Set([...pids.flatMap(openFilesOf), ...named])].filter((file) => isSqlite(inView(file)));
    return { name, folders, files: files.map((file) => real(file)) };
  });
  return [...new Set([...inRoots, ...uses.flatMap(({ files }) => files)])].map((file): SqliteFile => {
    const holdsIt = (folder: string): boolean => isWithin(file, real(folder));
    const volume = volumes.find(({ folder }) => holdsIt(folder));
    const users = uses.flatMap(({ name, files }) => (files.includes(file) ? name : []));
    const near = volume?.nodes ?? uses.flatMap(({ name, folders }) => (folders.some(holdsIt) ? name : []));
    const isPrivate = services?.files.arePrivate && !services.files.asIs.some(holdsIt);
    return {
      id: file,
      nodes: near.length === 1 && users.length === 0 ? near : users,
      volume,
      isShared: volume?.isShared ?? !isPrivate,
      async stampOf(part) {
        const stats = statsOf(inView(file + part));
        return stats?.isFile() ? { size: stats.size, changedMs: stats.mtimeMs } : undefined;
      },
      read: async (part) => unlessGone(() => readFileSync(inView(file + part))),
    };
  });
}

/**
 * As in `sqlite:///shop.db` or `Data Source=/srv/shop.db;Mode=…`. Whether a slash is the root depends on the client.
 */
function pathsIn(value: string, folders: readonly string[]): readonly string[] {
  const [, file] = /^(?:[\w+: ]+[:=])?([\w./@-]{1,200})(?:[?;]|$)/.exec(value) ?? [];
  return file === undefined ? [] : ['/', ...folders].map((folder) => path.join(folder, file));
}

function withDescendants(pid: string): readonly string[] {
  const children = entriesOf(`/proc/${pid}/task`).flatMap(
    ({ name }) => unlessGone(() => readFileSync(`/proc/${pid}/task/${name}/children`, 'utf8').match(/\d+/g)) ?? [],
  );
  return [pid, ...children.flatMap(withDescendants)];
}

const openFilesOf = (pid: string): readonly string[] =>
  entriesOf(`/proc/${pid}/fd`).flatMap(({ name }) => linkAt(`/proc/${pid}/fd/${name}`));

const linkAt = (link: string): readonly string[] =>
  [unlessGone(() => readlinkSync(link)) ?? ''].filter((file) => path.isAbsolute(file));
