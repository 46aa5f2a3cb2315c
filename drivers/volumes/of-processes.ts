/**
 * The volumes of services that run as processes: the data folder of each, and the folders that its mounts stand for.
 */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { ServicesPreparation } from '../../core/contracts/driver.ts';
import type { Volume } from '../../core/contracts/volumes.ts';
import { groupBy } from '../../core/util/group-by.ts';
import { isWithin, real } from '../../core/util/paths.ts';
import { Lister } from './lister.ts';
import { isOfSystem } from './system-folders.ts';

export interface ProcessFolders {
  readonly services: ServicesPreparation;
  dataDirectoryOf(node: string): string;
  /** Where the harness finds what the nodes see at this real path. */
  inView(file: string): string;
}

export function volumesOfProcesses(nodes: readonly string[], options: ProcessFolders): readonly Volume[] {
  const { services, dataDirectoryOf, inView } = options;
  const { volumes = [], arePrivate, asIs } = services.files;
  const mounts = volumes
    .map((mount) => ({ ...mount, folder: real(mount.folder) }))
    .filter(
      ({ folder }) => !isOfSystem(folder) && statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== false,
    );
  const others = [real(services.runsDirectory), ...mounts.map(({ folder }) => folder)];
  const listerOf = (folder: string): Volume['list'] => {
    const inside = others.filter((other) => isWithin(other, folder)).map((other) => path.relative(folder, other));
    const lister = new Lister(inView(folder), inside);
    return async () => lister.list();
  };
  const ofData = nodes.map((node) => ({
    nodes: [node],
    name: 'DATA_DIR',
    isShared: false,
    list: listerOf(real(dataDirectoryOf(node))),
  }));
  const used = mounts.filter(({ node }) => nodes.includes(node));
  const ofMounts = [...groupBy(used, ({ folder }) => folder)].map(([folder, same]) => ({
    nodes: [...new Set(same.map(({ node }) => node))],
    name: path.posix.basename(same[0]?.target ?? ''),
    isShared: !arePrivate || asIs.some((one) => isWithin(folder, real(one))),
    list: listerOf(folder),
  }));
  return [...ofData, ...ofMounts];
}
