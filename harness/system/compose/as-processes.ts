/** How far processes of this machine are the system that a compose file describes. */
import path from 'node:path';
import { inspect } from 'node:util';
import { FailedStart } from '../failed-start.ts';
import { newerSourceOf } from './builds.ts';
import { stageOf } from './dockerfile.ts';
import { startInComposeFile, startInDockerfile } from './from-dockerfile.ts';
import { imageOf, isOfficial, isVariant, serverOf, usualCommandOf } from './images/index.ts';
import { obstacleToScript } from './images/script.ts';
import { healthCheckOf, millisecondsIn, stopSignalOf } from './life.ts';
import { type Service, sourceOf } from './services.ts';
import { pathsIn } from './shell.ts';

/** Each port that a service lists gets a proxy for each caller. */
export const portsMax = 100;

/** Throws if the processes would be another system than the containers. */
export function refuseOtherSystem(services: readonly Service[]): void {
  const commandless = services.filter(hasNoCommand).map(({ name }) => name);
  const obstacles = services.flatMap((service) => obstacleTo(service) ?? []);
  if (commandless.length > 0)
    obstacles.push(`neither the compose file nor a Dockerfile has a command for ${commandless.join(', ')}`);
  if (obstacles.length === 0) return;
  const commands = commandsToGive(services);
  const remedies = new Set(services.flatMap((service) => startInDockerfile(service)?.remedy ?? []));
  const ways = [
    ...(remedies.size === 0 ? [] : [[...remedies].join('; ')]),
    '--driver docker, which starts the containers',
    ...(Object.keys(commands).length === 0
      ? []
      : [
          `say how each starts here, with --start or in a target such as \`harness init\` writes: compose(file, ${inspect({ commands }, { breakLength: Infinity })})`,
        ]),
  ];
  throw new FailedStart(`these services can't run as processes: ${obstacles.join('; ')}`, ways.join('; or '), {
    lacks: 'commands',
  });
}

export const hasNoCommand = (service: Service): boolean =>
  service.command.length === 0 &&
  !service.hasOwnCommand &&
  (serverOf(service) ?? usualCommandOf(service)) === undefined &&
  startInDockerfile(service) === undefined;

/** An entry of `commands` to fill in, for each service that lacks a command for this machine. */
function commandsToGive(services: readonly Service[]): Readonly<Record<string, string>> {
  const lacking = services.filter((one) => hasNoCommand(one) || startInDockerfile(one)?.obstacle !== undefined);
  return Object.fromEntries(lacking.map(({ name }) => [name, 'exec …']));
}

export function obstacleTo(service: Service): string | undefined {
  const { name, ports, given, hasOwnCommand } = service;
  const inDockerfile = startInDockerfile(service)?.obstacle;
  if (inDockerfile !== undefined) return `the command in the Dockerfile of ${name} ${inDockerfile}`;
  const server = serverOf(service);
  if (server === undefined)
    return ports.length > portsMax ? `${name} has ${ports.length} ports, more than ${portsMax}` : undefined;
  if (hasOwnCommand) return undefined;
  if (given.build) return `${name} builds its own ${given.image}, which may do more than the official image`;
  if (!isOfficial(service) && !isVariant(service))
    return `${name} has the image ${given.image}, which is set up differently from the official one`;
  return obstacleToScript(server, service) ?? server.obstacleTo?.(service);
}

/** A note for each build on this machine that lacks a later change of its sources. */
export function outdatedBuilds(services: readonly Service[]): readonly string[] {
  const sources = services.map((service) => {
    const [start, stage] = [startInDockerfile(service), stageOf(service)];
    const files = start?.command.map((word) => path.resolve(start.directory, word));
    return files && stage && newerSourceOf(files, stage, service.directory);
  });
  return [...new Set(sources.flatMap((source) => source ?? []))].map((source) => {
    const names = services.filter((_, at) => sources[at] === source).map(({ name }) => name);
    return `${path.relative('.', source)} has changed since the build of ${names.join(', ')}; the harness builds nothing, so build again to test that change`;
  });
}

/** Keys that are applied, or that don't change how a service behaves. */
const accounted = new Set(
  `image build entrypoint command environment env_file ports expose depends_on profiles restart scale container_name
  hostname links labels label_file annotations logging pull_policy pull_refresh_after platform attach develop tty
  stdin_open init deploy.replicas deploy.restart_policy deploy.labels deploy.mode deploy.placement
  deploy.update_config deploy.rollback_config`.split(/\s+/),
);

/** Such as `volumes of api and worker`, for each key that has no effect on processes. */
export function notApplied(services: readonly Service[]): readonly string[] {
  const byKey = new Map<string, readonly string[]>();
  for (const service of services) {
    const keys = keysWithoutEffect(service, services);
    for (const key of new Set(keys)) byKey.set(key, [...(byKey.get(key) ?? []), service.name]);
  }
  return [...byKey].map(([key, names]) => `${key} of ${names.join(' and ')}`);
}

function keysWithoutEffect(service: Service, all: readonly Service[]): readonly string[] {
  const { hasOwnCommand } = service;
  const { volumes: _, configs: __, secrets: ___, deploy, ...given } = service.given;
  const server = hasOwnCommand ? undefined : serverOf(service);
  const { directory } = startInDockerfile(service) ?? startInComposeFile(service);
  const isApplied: Readonly<Record<string, boolean>> = {
    working_dir: sourceOf(service, given.working_dir ?? '') === directory || startInDockerfile(service) !== undefined,
    healthcheck: serverOf(service) === undefined || !asksMoreThanReady(service),
    stop_signal: stopSignalOf(service) !== undefined,
    stop_grace_period: millisecondsIn(given.stop_grace_period ?? '') !== undefined,
    // Every process reaches every other.
    networks: all.every((other) => networksOf(other).some((network) => networksOf(service).includes(network))),
  };
  const keys = [
    ...Object.entries(given),
    ...Object.entries(deploy ?? {}).map(([key, value]) => [`deploy.${key}`, value] as const),
  ].flatMap(([key, value]) =>
    value === null || /(?:^|\.)x-/.test(key) || accounted.has(key) || isApplied[key] === true ? [] : [key],
  );
  const mounts = [...service.mounts].flatMap(([target, { key, source }]) => {
    const isNamed = pathsIn(service.command).includes(target);
    const isRead = source !== undefined && isNamed && imageOf(service) !== undefined && !hasOwnCommand;
    // A process runs in its folder, and the data of a server survive a restart.
    const isAsGood = server === undefined ? source === directory : server.applies(target, source);
    return isRead || isAsGood ? [] : [key];
  });
  const variables = Object.entries(service.environment).flatMap(([name, value]) =>
    server?.unreadVariables?.test(`${name}=${value}`) ? name : [],
  );
  const extensions = server !== undefined && isVariant(service) ? ['the extensions of the image'] : [];
  return [...mounts, ...keys, ...variables, ...extensions];
}

/** The run asks a server itself whether it is ready, so the usual health check would tell nothing more. */
function asksMoreThanReady(service: Service): boolean {
  const check = [service.given.healthcheck?.test ?? []].flat().join(' ');
  return (
    healthCheckOf(service) !== undefined &&
    (/&&|;/.test(check) || !/\b(?:pg_isready|ping|check_running)\b|--connect\b/i.test(check))
  );
}

function networksOf({ given: { networks } }: Service): readonly string[] {
  const names = Object.keys(networks ?? {});
  return names.length === 0 ? ['default'] : names;
}
