/**
 * Replaces writable bind mounts by copies. They are made by a container, in a volume of the run: so they keep their
 * owners, can hold what the user may not read or delete, and end with the run.
 */
import { readdirSync, type Stats, statSync } from 'node:fs';
import path from 'node:path';
import type Docker from 'dockerode';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { isWithin, real } from '../../../core/util/paths.ts';
import { readLog } from '../evidence.ts';
import { escaped, type Model, type Mount, mapValues, unescaped } from './model.ts';

/** A project with its packages fits. More is probably data, which each fresh system would copy again. */
const gigabytesMax = 5;
const slowCopyMs = 10_000;

export interface CopyOptions {
  readonly docker: Docker;
  readonly image: string;
  /** Of the volume and of the container that fills it. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly mountAsIs: readonly string[];
  /** Folders that are never copied. */
  readonly leftOut: readonly string[];
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
}

export async function withCopies(model: Model, options: CopyOptions): Promise<Model> {
  const roots = rootsToCopy(model, options);
  if (roots.length === 0) return model;
  const { docker, name, labels, mountAsIs } = options;
  await docker.createVolume({ Name: name, Labels: { ...labels } });
  const advice = 'a mount with `:ro` is not copied, nor is one that --mount-as-is or `mountAsIs` names';
  const slow = setTimeout(
    () => options.note(`copying ${roots.map((root) => root.path).join(', ')}; ${advice}`),
    slowCopyMs,
  );
  await copy(roots, options).finally(() => clearTimeout(slow));
  const { Mountpoint } = await docker.getVolume(name).inspect();
  // Also mounts that only read, so that they see what other services write.
  const redirected = (mount: Mount): Mount => {
    const source = sourceOf(mount, mountAsIs);
    const index = roots.findIndex((root) => source !== undefined && isWithin(source, root.path));
    const root = roots[index];
    if (source === undefined || root === undefined) return mount;
    const inCopy = path.posix.join(Mountpoint, String(index), path.relative(root.path, source));
    return { ...mount, source: escaped(inCopy), bind: { create_host_path: true } };
  };
  return {
    ...model,
    services: mapValues(model.services, (service) => ({
      ...service,
      volumes: (service.volumes ?? []).map(redirected),
    })),
  };
}

export interface Root {
  readonly path: string;
  readonly exists: boolean;
  /** Folders in it that no container would see, such as `node_modules` under a volume. */
  readonly hidden: readonly string[];
}

/** The outermost sources that a service can write to. Throws for what a copy can't stand for. */
export function rootsToCopy(model: Model, { mountAsIs, leftOut }: Pick<CopyOptions, 'mountAsIs' | 'leftOut'>): Root[] {
  const binds = Object.entries(model.services).flatMap(([service, { volumes = [] }]) =>
    volumes.flatMap((mount) => {
      const source = sourceOf(mount, mountAsIs);
      if (source === undefined) return [];
      const covered = volumes
        .filter(({ target }) => target !== mount.target && isWithin(target, mount.target))
        .map(({ target }) => path.join(source, path.relative(mount.target, target)));
      return [{ service, source, covered, isWritable: mount.read_only !== true }];
    }),
  );
  const socket = binds.find(({ source, isWritable }) => isSocket(source) || (!isWritable && holdsSockets(source)));
  if (socket !== undefined)
    throw refusal(`${socket.service} mounts ${socket.source}, and a socket there leads out of the run`, socket.source);
  const writable = [...new Set(binds.filter(({ isWritable }) => isWritable).map(({ source }) => source))];
  const isSeen = (folder: string): boolean =>
    binds.some(
      ({ source, covered }) => isWithin(source, folder) || (isWithin(folder, source) && !covered.includes(folder)),
    );
  const isMounted = (folder: string): boolean => binds.some(({ source }) => isWithin(source, folder));
  const hidden = new Set([
    ...leftOut.map(real).filter((folder) => !isMounted(folder)),
    ...binds.flatMap(({ covered }) => covered).filter((folder) => !isSeen(folder)),
  ]);
  return writable
    .filter((source) => !writable.some((other) => other !== source && isWithin(source, other)))
    .map((root) => ({
      path: root,
      exists: statOf(root) !== undefined,
      hidden: [...hidden].filter((folder) => isWithin(folder, root) && statOf(folder)?.isDirectory() === true),
    }));
}

/** Docker Desktop has the engine's socket for containers even where this machine has none. */
const isSocket = (source: string): boolean => source.endsWith('.sock') || statOf(source)?.isSocket() === true;

/**
 * A socket works through a mount that is read-only, but not in a copy. Servers keep theirs in `/run`, and may make
 * them later. Other folders can be too large to search, so only their own entries count.
 */
function holdsSockets(source: string): boolean {
  const run = real('/var/run');
  if (isWithin(run, source) || (path.dirname(source) === run && statOf(source)?.isDirectory() === true)) return true;
  try {
    return readdirSync(source, { withFileTypes: true }).some((entry) => entry.isSocket());
  } catch {
    // It is no folder, or one that the user can't read.
    return false;
  }
}

/**
 * Docker Desktop lets every user of a container write to a shared folder, and so must a copy. But servers ignore or
 * refuse settings and keys that everyone can change.
 */
const openToAll = "find /to ! -type l ! -name '*.cnf' ! -name '*.key' ! -name '*.pem' -exec chmod a+rwX {} +";

/** Prints the number of the first root that is too large, and stops there. */
const script = `for n in "$@"; do
  if [ ! -e /from/$n ]; then mkdir /to/$n; continue; fi
  size=$(du -sk /from/$n | cut -f1) free=$(df -Pk /to | tail -n 1 | tr -s ' ' | cut -d ' ' -f4)
  if [ "$size" -gt ${gigabytesMax * 1024 ** 2} ] || [ "$size" -gt $((free / 2)) ]; then echo $n; exit 3; fi
  cp -a /from/$n /to/$n
done`;
const tooLarge = 3;

async function copy(roots: readonly Root[], { docker, image, name, labels, signal }: CopyOptions): Promise<void> {
  const mounts = roots.flatMap(({ path: root, exists, hidden }, index): Docker.MountSettings[] => [
    ...(exists ? [{ Type: 'bind' as const, Source: root, Target: `/from/${index}`, ReadOnly: true }] : []),
    ...hidden.map((folder) => ({
      Type: 'tmpfs' as const,
      Source: '',
      Target: path.posix.join(`/from/${index}`, path.relative(root, folder)),
    })),
  ]);
  const container = await docker.createContainer({
    name,
    Image: image,
    Cmd: [
      'sh',
      '-euc',
      process.platform === 'linux' ? script : `${script}\n${openToAll}`,
      'sh',
      ...roots.map((_root, index) => String(index)),
    ],
    Labels: { ...labels },
    HostConfig: {
      NetworkMode: 'none',
      // SELinux would hide the user's files.
      SecurityOpt: ['label=disable'],
      LogConfig: { Type: 'json-file', Config: {} },
      Mounts: [...mounts, { Type: 'volume', Source: name, Target: '/to' }],
    },
  });
  await container.start();
  const { StatusCode } = (await container.wait({ abortSignal: signal })) as { readonly StatusCode: number };
  if (StatusCode === 0) return;
  const output = (await readLog(container)).toString().trim().slice(-1000);
  if (StatusCode !== tooLarge) throw refusal(`the bind mounts could not be copied: ${output}`, roots[0]?.path ?? '');
  const source = roots[Number(output.split('\n').at(-1))]?.path ?? '';
  throw refusal(
    `a service can write to ${source}, and that is too large to copy: over ${gigabytesMax} GB, or half of the engine's free space`,
    source,
  );
}

function refusal(happened: string, source: string): InfrastructureError {
  const option = `compose(file, { mountAsIs: [${JSON.stringify(source)}] })`;
  return new InfrastructureError(
    'deploy',
    happened,
    `--mount-as-is ${source} lets the run use it, and change it, as it is; in a target: ${option}`,
  );
}

/** `undefined` for a mount that is none of the user's files, or may stay as it is. */
function sourceOf({ type, source = '' }: Mount, mountAsIs: readonly string[]): string | undefined {
  if (type !== 'bind') return undefined;
  const found = real(unescaped(source));
  return mountAsIs.some((allowed) => isWithin(found, real(allowed))) ? undefined : found;
}

/** What lies in a folder that the user may not read counts as a file: the engine can read it. */
function statOf(file: string): Pick<Stats, 'isSocket' | 'isDirectory'> | undefined {
  try {
    return statSync(file, { throwIfNoEntry: false });
  } catch {
    return { isSocket: () => false, isDirectory: () => false };
  }
}
