/** The files of this machine that services use, for nodes that are processes. */
import type { ServiceFiles } from '../../../core/contracts/service-host.ts';
import { startInComposeFile, startInDockerfile } from './from-dockerfile.ts';
import type { Service } from './services.ts';

export function filesOf(services: readonly Service[]): Pick<ServiceFiles, 'mounted' | 'writable'> {
  const mounts = services.flatMap((service) => [...service.mounts.values()]);
  return {
    mounted: mounts.flatMap(({ source }) => source ?? []),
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
