/** What keeps each service from running as a process of this machine, and what would fix it. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { readOptionalFile } from '../../../core/util/user-file.ts';
import { hasNoCommand, obstacleTo, portsMax } from './as-processes.ts';
import { stageOf } from './dockerfile.ts';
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
  /** The shell command for that, if only a build is missing. */
  readonly build?: string | undefined;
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

/** Only what is sure to fail, so that a project which runs as processes keeps doing so. */
export function reasonsForContainers(services: readonly Service[]): readonly string[] | undefined {
  if (services.some((one) => one.hasOwnCommand || !hasImage(one))) return undefined;
  return services.flatMap((one) => {
    // A job may build the program, or install the packages.
    const followsJob = [...one.dependsOn.values()].includes('service_completed_successfully');
    return (followsJob && !hasNoCommand(one) ? obstacleTo(one) : (obstacleOf(one)?.why ?? whyUninstalled(one))) ?? [];
  });
}

/** A file that is written for processes may have `build: .` and no Dockerfile. */
function hasImage({ directory, given: { image, build } }: Service): boolean {
  if (!build) return image !== undefined;
  const isRemote = /^(?:\w+:\/\/|git@)/.test(build.context);
  return (
    isRemote ||
    Boolean(build.dockerfile_inline) ||
    existsSync(path.resolve(directory, build.dockerfile ?? 'Dockerfile'))
  );
}

/** Of a service in Node.js whose packages only its Dockerfile installs. */
function whyUninstalled(service: Service): string | undefined {
  const { command, directory } = startInDockerfile(service) ?? startInComposeFile(service);
  if (stageOf(service) === undefined || !/^(?:node|npm (?:run|start))\b/.test(command.join(' '))) return undefined;
  const file = path.join(directory, 'package.json');
  const { resolve } = createRequire(file);
  const isInstalled = (name: string): boolean =>
    resolve.paths(name)?.some((folder) => existsSync(path.join(folder, name))) === true;
  const names = dependenciesIn(file);
  return names.length === 0 || names.some(isInstalled)
    ? undefined
    : `the packages of ${service.name} are not installed on this machine`;
}

function dependenciesIn(file: string): readonly string[] {
  const text = readOptionalFile(file, 'manifest');
  try {
    return Object.keys((JSON.parse(text) as { dependencies?: object }).dependencies ?? {});
  } catch {
    // The service has no such file, or will say itself what is wrong with it.
    return [];
  }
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
    if (inDockerfile !== undefined && why !== undefined)
      return { why, remedy: inDockerfile.remedy, build: inDockerfile.build, command };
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
