/**
 * The volumes of containers. The engine may run in a virtual machine, and an image may have no shell. So one container
 * of the harness mounts them all, read-only, and a relay in it lists their files.
 */
import path from 'node:path';
import type Docker from 'dockerode';
import type { SqliteFile } from '../../../core/contracts/sqlite-files.ts';
import type { Listing, Volume } from '../../../core/contracts/volumes.ts';
import { isWithin, real } from '../../../core/util/paths.ts';
import { Relay } from '../../relay/relay.ts';
import { isOfSystem } from '../../volumes/system-folders.ts';
import { execRelay } from '../relay-stream.ts';
import { hooksFolder } from './hooks.ts';
import { fileInContainer, searchOfOwnFiles } from './sqlite.ts';

export interface VolumesOptions {
  readonly docker: Docker;
  /** That of the relays. */
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly mountAsIs: readonly string[];
  readonly runsDirectory: string;
}

export interface OpenVolumes {
  readonly volumes: readonly Volume[];
  findSqlite(): Promise<readonly SqliteFile[]>;
  /** The container stays, until the run is removed. */
  close(): void;
}

type Mounted = Docker.ContainerInspectInfo['Mounts'][number];

const nothing = (): void => undefined;
const placeOf = (index: number): string => `/volumes/${index}`;

/** `containers`: by node. */
export async function openVolumes(
  containers: ReadonlyMap<string, Docker.Container>,
  { docker, image, labels, mountAsIs, runsDirectory }: VolumesOptions,
): Promise<OpenVolumes> {
  const mounts: (Mounted & { readonly node: string })[] = [];
  for (const [node, container] of containers)
    for (const mount of (await container.inspect()).Mounts) if (holdsFiles(mount)) mounts.push({ ...mount, node });
  const groups = [...Map.groupBy(mounts, ({ Source }) => Source).values()];
  const distinct = groups.flatMap((same) => same.slice(0, 1));
  const searches = [...containers].map(([node, container]) => searchOfOwnFiles(node, container));
  const findSqlite: OpenVolumes['findSqlite'] = async () => (await Promise.all(searches.map((one) => one()))).flat();
  if (distinct.length === 0) return { volumes: [], findSqlite, close: nothing };
  const container = await docker.createContainer({
    Image: image,
    Labels: { ...labels },
    HostConfig: {
      NetworkMode: 'none',
      CapDrop: ['ALL'],
      // A service may keep its folders closed to other users.
      CapAdd: ['DAC_OVERRIDE'],
      SecurityOpt: ['label=disable'],
      Mounts: distinct.map(readOnly),
    },
  });
  await container.start();
  const relay = new Relay(await execRelay(container), { arrived: nothing, refusedName: nothing, lost: nothing });
  const others = [real(runsDirectory), ...distinct.map(({ Source }) => Source)];
  const volumes = distinct.map(({ Source, Destination, node }, index): Volume => {
    const leftOut = others.filter((other) => isWithin(other, Source)).map((other) => path.relative(Source, other));
    const volume: Volume = {
      nodes: [...new Set(groups[index]?.map(({ node }) => node))],
      name: path.posix.basename(Destination),
      isShared: mountAsIs.some((one) => isWithin(Source, real(one))),
      list: async () => JSON.parse(await relay.ask({ does: 'list-files', root: placeOf(index), leftOut })) as Listing,
    };
    searches.push(async () => {
      const found = JSON.parse(await relay.ask({ does: 'find-sqlite', root: placeOf(index), leftOut })) as string[];
      const { nodes, isShared } = volume;
      // Through the service's container: if a single file is mounted, its journal lies outside the mount.
      return found
        .map((place) => path.posix.join(Destination, place))
        .map((file) => ({
          ...fileInContainer(containers.get(node) as Docker.Container, file),
          id: `${node}:${file}`,
          nodes,
          isShared,
          volume,
        }));
    });
    return volume;
  });
  return { volumes, findSqlite, close: () => relay.close() };
}

const holdsFiles = ({ Type, RW, Source, Destination }: Mounted): boolean =>
  RW &&
  Destination !== hooksFolder &&
  (Type === 'volume' || (Type === 'bind' && !isOfSystem(Source) && !Source.endsWith('.sock')));

const readOnly = ({ Type, Name = '', Source }: Mounted, index: number): Docker.MountSettings => ({
  ...(Type === 'volume' ? { Type, Source: Name } : { Type: 'bind', Source }),
  Target: placeOf(index),
  ReadOnly: true,
});
