/**
 * The volumes of services that run as processes: the data folder of each, and the folders that its mounts stand for.
 */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { ServicesPreparation } from '../../core/contracts/driver.ts';
import type { ServiceVolume } from '../../core/contracts/service-host.ts';
import type { Volume } from '../../core/contracts/volumes.ts';
import { isWithin, real } from '../../core/util/paths.ts';
import { Lister } from './lister.ts';
import { isOfSystem } from './system-folders.ts';

export interface ProcessFolders {
  readonly services: ServicesPreparation | undefined;
  dataDirectoryOf(node: string): string;
  /** Where the harness finds what the nodes see at this real path. */
  inView(file: string): string;
}

type Folder = Omit<Volume, 'list'> & { readonly folder: string };

export function volumesOfProcesses(nodes: readonly string[], options: ProcessFolders): readonly Volume[] {
  const { services, inView } = options;
  if (services === undefined) return [];
  const others = [real(services.runsDirectory), ...mountsOf(options).map(({ folder }) => folder)];
  return foldersOfProcesses(nodes, options).map(({ folder, ...volume }) => {
    const inside = others.filter((other) => isWithin(other, folder)).map((other) => path.relative(folder, other));
    const lister = new Lister(inView(folder), inside);
    return { ...volume, list: async () => lister.list() };
  });
}

export function foldersOfProcesses(nodes: readonly string[], options: ProcessFolders): readonly Folder[] {
  const { arePrivate = false, asIs = [] } = options.services?.files ?? {};
  const ofData = nodes.map((node) => ({
    nodes: [node],
    name: 'DATA_DIR',
    isShared: false,
    folder: real(options.dataDirectoryOf(node)),
  }));
  const used = mountsOf(options).filter(({ node }) => nodes.includes(node));
  const ofMounts = [...Map.groupBy(used, ({ folder }) => folder)].map(([folder, same]) => ({
    nodes: [...new Set(same.map(({ node }) => node))],
    name: path.posix.basename(same[0]?.target ?? ''),
    isShared: !arePrivate || asIs.some((one) => isWithin(folder, real(one))),
    folder,
  }));
  return [...ofData, ...ofMounts];
}

const mountsOf = ({ services }: ProcessFolders): readonly ServiceVolume[] =>
  (services?.files.volumes ?? [])
    .map((mount) => ({ ...mount, folder: real(mount.folder) }))
    .filter(
      ({ folder }) => !isOfSystem(folder) && statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== false,
    );
