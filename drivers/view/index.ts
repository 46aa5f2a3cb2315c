/**
 * What nodes that are processes see of this machine's files. A network namespace doesn't keep them from its servers,
 * because a Unix socket is a file. So all nodes of a run share one mount namespace, the view, in which those sockets
 * are hidden, and which may be private: then all files are overlaid or read-only, except the run's own and those that
 * the user has shared.
 */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { Preparation, ServicesPreparation } from '../../core/contracts/driver.ts';
import { isWithin, real } from '../../core/util/paths.ts';
import { runTool } from '../networks/tools.ts';
import { isOfSystem } from '../volumes/system-folders.ts';
import { watchFiles } from './changed-files.ts';
import { coverSockets } from './covers.ts';
import { openMountNamespace } from './mount-namespace.ts';
import { nextFoldersIn } from './next-folders.ts';
import { mountOverlays, type Place } from './overlays.ts';
import { mountsOf } from './socket-table.ts';
import { surroundingsOf } from './surroundings.ts';

export interface ViewOptions extends Pick<Preparation, 'services' | 'remark'> {
  readonly runId: string;
  readonly runDirectory: string;
  /** Tells it from the view of the nodes. */
  readonly name?: string;
  /** A process in the network of each node. */
  insiders(): Iterable<number>;
}

export interface View {
  /** The words that start a command in it. A mount namespace made from there follows it. */
  readonly enter: readonly string[];
  /** The same in the working directory of the harness. */
  readonly enterHere: readonly string[];
  /** Where the harness finds what is at this real path in it. */
  pathOf(file: string): string;
  /** Is a socket of the machine at this real path meant for the nodes? */
  mayReach(socket: string): boolean;
  /** Hides at once what has appeared lately. */
  renew(): Promise<void>;
  /** Is called once the nodes have ended. */
  close(): Promise<void>;
}

/** Where servers put their sockets. With an overlay, even a socket that appears later is never reached. */
const runFolder = '/run';

/** The C library asks these for the names of users, without which PostgreSQL doesn't start. */
const userDatabases = ['/run/systemd/userdb', '/var/lib/sss/pipes/nss'];

export async function openView(options: ViewOptions): Promise<View> {
  const { runId, services, remark = () => undefined } = options;
  const runDirectory = real(path.resolve(options.runDirectory));
  // They have what nodes write, and stay if the harness is killed. CI uploads nothing of `data`.
  const layers = path.join(runDirectory, 'data', options.name === undefined ? '.layers' : `.layers-of-${options.name}`);
  const { writable, asIs, mounted } = filesOf(services);
  const isPrivate = services?.files.arePrivate === true;
  const mayReach = (socket: string): boolean =>
    mounted.includes(socket) || mounted.includes(path.dirname(socket)) || isWithin(socket, runDirectory);
  const placed = (kind: Place['kind'], files: readonly string[]): readonly Place[] =>
    files.filter(existsSync).map((file) => ({ path: file, kind }));
  // The team's own development server may be running. It has its lock there, and deletes files that ours would read.
  const caches = (isPrivate ? writable : [])
    .flatMap((folder) => nextFoldersIn(folder))
    .flatMap((folder) => [`${folder}/dev`, `${folder}/cache`])
    .filter((folder) => !asIs.some((one) => isWithin(folder, one)));
  const around = isPrivate ? surroundingsOf([process.cwd(), ...writable], mountsOf(process.pid)) : [process.cwd()];
  const places = [
    ...placed('read-only', isPrivate && !asIs.includes('/') ? ['/'] : []),
    ...placed('socketless', [real(runFolder)]),
    ...placed(
      isPrivate ? 'scratch' : 'original',
      around.filter((folder) => ![...writable, ...asIs].some((one) => isWithin(folder, one))),
    ),
    ...placed(isPrivate ? 'private' : 'original', writable),
    ...placed('empty', caches),
    ...placed('original', [runDirectory, ...asIs, ...mounted.flatMap(socketsAt)]),
  ];

  for (const file of isPrivate ? services.files.asIs.filter((one) => !existsSync(one)) : [])
    remark(`${file} doesn't exist, so it can't be mounted as it is; create it before the run`);

  // Nodes must see the disks that the harness mounts later, and must let go of those that it unmounts.
  await runTool(['mount', '--make-rshared', '/']);
  const namespace = await openMountNamespace(runId);
  const release = async (): Promise<void> => {
    namespace.close();
    await rm(layers, { recursive: true, force: true }).catch(() => undefined);
  };
  try {
    const runs = [real(services?.runsDirectory ?? runDirectory)].filter((folder) => !writable.includes(folder));
    await mountOverlays(namespace, places, layers, runs);
    await namespace.run('mount --make-rshared /');
    const changes = await watchFiles(isPrivate ? [] : writable, [...runs, runDirectory, ...asIs]);
    const insiders = (): readonly number[] => [process.pid, ...options.insiders()];
    const covers = await coverSockets({ namespace, insiders, mayReach, remark });
    return {
      enter: namespace.enter,
      enterHere: [...namespace.enter, 'env', '-C', process.cwd()],
      pathOf: namespace.pathOf,
      mayReach,
      renew: covers.renew,
      async close() {
        await covers.close();
        await release();
        const changed = await changes();
        if (changed !== undefined) remark(changed);
      },
    };
  } catch (error) {
    await release();
    throw error;
  }
}

/** As real paths. */
function filesOf(
  services: ServicesPreparation | undefined,
): Record<'writable' | 'asIs' | 'mounted', readonly string[]> {
  const mounted = [...userDatabases, ...(services?.files.mounted ?? [])].map(real);
  // A folder such as /run/postgresql is mounted for its socket, which is a new one after each start of its server.
  const asIs = [...(services?.files.asIs ?? []).map(real), ...mounted.filter((one) => path.dirname(one) === runFolder)];
  const writable = (services?.files.writable ?? [])
    .map(real)
    .filter((file) => !isOfSystem(file) && file !== runFolder && !asIs.some((one) => isWithin(file, one)));
  return { writable, asIs, mounted };
}

/** The file if it is a socket, or the sockets directly in the folder. */
function socketsAt(source: string): readonly string[] {
  try {
    if (lstatSync(source).isSocket()) return [source];
    const entries = readdirSync(source, { withFileTypes: true });
    return entries.flatMap((entry) => (entry.isSocket() ? [path.join(source, entry.name)] : []));
  } catch {
    return [];
  }
}
