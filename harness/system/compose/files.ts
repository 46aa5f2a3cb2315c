/** The files of this machine that services use, for nodes that are processes. */
import path from 'node:path';
import type { ServiceFiles, ServiceVolume } from '../../../core/contracts/service-host.ts';
import { startInComposeFile, startInDockerfile, workdirOf } from './from-dockerfile.ts';
import type { Service } from './services.ts';

export function filesOf(services: readonly Service[]): Pick<ServiceFiles, 'mounted' | 'writable' | 'volumes'> {
  const mounts = services.flatMap((service) => [...service.mounts.values()]);
  return {
    mounted: mounts.flatMap(({ source }) => source ?? []),
    volumes: services.flatMap(volumesOf),
    writable: [
      // A process runs in its folder, where a container has the copy in its image.
      ...services.flatMap((service) => [
        service.directory,
        (startInDockerfile(service) ?? startInComposeFile(service)).directory,
      ]),
      ...mounts.flatMap(({ source, isWritable }) => (isWritable === true ? (source ?? []) : [])),
    ],
  };
}

/** A process finds a mount at its source. One inside the working directory, it may also reach by a relative path. */
function volumesOf(service: Service): readonly ServiceVolume[] {
  return [...service.mounts].flatMap(([target, { source, isWritable }]) => {
    if (isWritable !== true) return [];
    const workdir = workdirOf(service);
    const { directory } = startInDockerfile(service) ?? startInComposeFile(service);
    const isInside = workdir !== '/' && target.startsWith(`${workdir}/`);
    const relative = isInside ? path.join(directory, target.slice(workdir.length)) : undefined;
    return [source ?? [], relative ?? []].flat().map((folder) => ({ node: service.name, target, folder }));
  });
}
