/** For `harness init`: what keeps each service from running as a process of this machine, and what would mend it. */
import { spawnSync } from 'node:child_process';
import { hasNoCommand, obstacleTo, portsMax } from './as-processes.ts';
import { isProgram, startInComposeFile, startInDockerfile, toInstall } from './from-dockerfile.ts';
import { scriptWith } from './images/image.ts';
import { serverOf, usualCommandOf } from './images/index.ts';
import type { Service } from './services.ts';

export interface Obstacle {
  readonly service: string;
  /** Names the service. */
  readonly why: string;
  /** What to do outside the target. */
  readonly remedy?: string | undefined;
  /** The entry of `commands` that would start it. `…` is for the user to fill in. */
  readonly command?: string;
  /** It is somebody else's image, and no service depends on it, as with a dashboard. */
  readonly mayBeLeftOut?: boolean;
}

export function obstaclesIn(services: readonly Service[]): readonly Obstacle[] {
  return services.flatMap((one) => {
    const obstacle = obstacleOf(one);
    const mayBeLeftOut = !one.given.build && !services.some((other) => calls(other, one.name));
    return obstacle === undefined ? [] : { service: one.name, mayBeLeftOut, ...obstacle };
  });
}

export const calls = ({ dependsOn, environment }: Service, name: string): boolean =>
  dependsOn.has(name) || Object.values(environment).some((value) => value.split(/[^\w-]/).includes(name));

function obstacleOf(service: Service): Omit<Obstacle, 'service'> | undefined {
  const { name, ports, given } = service;
  const why = obstacleTo(service);
  if (why !== undefined && ports.length > portsMax) return { why, remedy: 'list fewer in the compose file' };
  const isMongo = /^(?:.*\/)?mongo(?:[:@]|$)/.test(given.image ?? '') && service.command.length === 0;
  const command = isMongo ? 'exec mongod --dbpath "$DATA_DIR" --bind_ip_all' : 'exec …';
  if (hasNoCommand(service)) return { why: `only the image of ${name} knows its command`, command };
  const server = serverOf(service)?.program;
  if (server === undefined) {
    const inDockerfile = startInDockerfile(service);
    if (inDockerfile !== undefined && why !== undefined) return { why, remedy: inDockerfile.remedy, command };
    const start = inDockerfile ?? { ...service, ...startInComposeFile(service) };
    const [program = ''] = usualCommandOf(service)?.split(' ') ?? start.command;
    const toBuild = program.startsWith('/') ? undefined : 'build it here';
    const remedy = program.includes('/') ? toBuild : toInstall(program);
    if (!isProgram(program, start))
      return { why: `${name} starts ${program}, which is no program on this machine`, remedy, command };
  }
  if (why !== undefined) return { why, command };
  if (server === undefined || spawnSync('sh', scriptWith(server, '').slice(1)).status === 0) return undefined;
  return { why: `${name} needs ${server.program}`, remedy: `on Debian: apt-get install ${server.debian}` };
}
