/** Mounts `/dev/null` over the Unix sockets of this machine's servers, so that nodes can't connect to them. */
import { lstat } from 'node:fs/promises';
import path from 'node:path';
import { messageOf } from '../../core/util/message-of.ts';
import { real } from '../../core/util/paths.ts';
import type { MountNamespace } from './mount-namespace.ts';
import { mountsOf, serverFinder, socketsOf } from './socket-table.ts';

export interface CoverOptions {
  readonly namespace: MountNamespace;
  /** A process in each network of the run. */
  insiders(): readonly number[];
  mayReach(socket: string): boolean;
  remark(text: string): void;
}

export interface Covers {
  /** Covers the sockets that have appeared since the last time. Never rejects. */
  renew(): Promise<void>;
  close(): Promise<void>;
}

/** A server that starts again makes a new socket, and the kernel takes the cover away with the old one. */
const renewEveryMs = 500;

const statOf = (file: string) => lstat(file).catch(() => undefined);

async function those<Item>(items: Iterable<Item>, holds: (item: Item) => Promise<boolean>): Promise<Item[]> {
  const all = [...items];
  const answers = await Promise.all(all.map(holds));
  return all.filter((_, index) => answers[index]);
}

export async function coverSockets({ namespace, insiders, mayReach, remark }: CoverOptions): Promise<Covers> {
  const findServers = serverFinder();
  // If the harness runs in a container, the server behind a mounted socket is in no table that it can read.
  const mounted = mountsOf(process.pid).flatMap(({ root, point }) => (root === '/' ? [] : [point]));
  const failed = new Set<string>();

  /** Through an overlay, a socket is another inode, on which no server listens. */
  const isExposed = async (file: string): Promise<boolean> => {
    const seen = await statOf(namespace.pathOf(file));
    if (seen?.isSocket() !== true || real(file) !== file || mayReach(file) || failed.has(file)) return false;
    const original = await statOf(file);
    return seen.dev === original?.dev && seen.ino === original.ino;
  };

  const cover = async (isQuick: boolean): Promise<void> => {
    const servers = findServers(insiders(), isQuick);
    const exposed = await those(new Set([...mounted, ...servers.flatMap(({ paths }) => paths)]), isExposed);
    if (exposed.length === 0) return;
    // A server may still be listed under a path that a node has taken since.
    const own = socketsOf(insiders());
    for (const file of exposed.filter((one) => !own.has(one))) {
      await namespace.run('mount --no-mtab --bind /dev/null "$1"', [file]).catch(async (error: unknown) => {
        if (!(await isExposed(file))) return;
        failed.add(file);
        remark(`nodes can reach this machine's Unix socket ${file}, which could not be hidden: ${messageOf(error)}`);
      });
    }
  };

  const lost = await those(
    findServers(insiders()).filter(({ name, isOfMachine }) => isOfMachine && !path.isAbsolute(name)),
    async ({ paths }) => (await those(paths, async (file) => (await statOf(file))?.isSocket() === true)).length === 0,
  );
  if (lost.length > 0)
    remark(
      `nodes may reach ${lost.length} of this machine's Unix sockets, such as ${lost[0]?.name}: a server opened it under a relative path, so the harness can't find and hide it`,
    );

  let latest = Promise.resolve();
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  const renew = (isQuick = false): Promise<void> => {
    latest = latest.then(async () => {
      clearTimeout(timer);
      if (isClosed) return;
      await cover(isQuick).catch((error: unknown) =>
        remark(`nodes may reach this machine's Unix sockets: ${messageOf(error)}`),
      );
      timer = setTimeout(() => void renew(true), renewEveryMs).unref();
    });
    return latest;
  };
  await renew();
  return {
    renew: () => renew(),
    close() {
      isClosed = true;
      return renew();
    },
  };
}
