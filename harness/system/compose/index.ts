/**
 * The nodes of a target, from a compose file. Each service is a role with its name. As processes in networks of their
 * own, they reach each other under the same names and ports as in containers. With `--driver docker`, compose starts
 * the containers instead, so nothing is refused here that only processes can't do.
 */
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { requireShape } from '../../user-code/index.ts';
import type { GivenCommand, TargetDefinition } from '../definition.ts';
import type { OptionValues } from '../option-values.ts';
import type { Ports } from '../ports.ts';
import type { NodePlacement, Target } from '../target.ts';
import { notApplied, outdatedBuilds, portsMax, refuseOtherSystem } from './as-processes.ts';
import { filesOf } from './files.ts';
import { startInComposeFile, startInDockerfile, variablesOfPort } from './from-dockerfile.ts';
import { withMountedFiles } from './images/image.ts';
import { imageOf, serverOf, usualCommandOf, usualPortOf } from './images/index.ts';
import { startByScript } from './images/script.ts';
import { lifeOf } from './life.ts';
import { withLoginFiles } from './login-files.ts';
import { reasonsForContainers } from './obstacles.ts';
import { inboxesOf, offersNoLogin } from './outside-hosts.ts';
import { type Location, openProject, type Project } from './project.ts';
import { hostsOf, nodesOf, twinOf, withReplicas } from './replicas.ts';
import { type Service, wordsRun } from './services.ts';
import { quoted } from './shell.ts';

/** Which services of a compose file run, and how. */
export interface ComposeOptions {
  /**
   * By service, the shell command that starts it on this machine. Needed where the command of the compose file, or
   * else of the Dockerfile, works only in the image.
   */
  readonly commands?: Readonly<Record<string, string>>;
  /**
   * A shell command that fills the fresh stores, such as `npm run migrate`. It runs in the folder of the compose file
   * once they are ready, before the other services start, and reaches them by their names or at `localhost`.
   */
  readonly prepare?: string;
  /**
   * Without network namespaces: variables, hosts, ports of localhost and SQLite files that `prepare` and the customer's
   * command may use and change.
   */
  readonly mayReach?: readonly string[];
  /** Services that the run doesn't need, such as a dashboard. */
  readonly without?: readonly string[];
  /** By service, how many replicas it has, whatever the compose file says. */
  readonly replicas?: Readonly<Record<string, number>>;
  /** The profiles that are switched on. Default: those of `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[];
  /** Hosts outside the project that its containers may call, such as `api.pay.example`. They reach no others. */
  readonly outside?: readonly string[];
  /**
   * Services that run as processes, `prepare` and the customer's command write to a private view of the machine's
   * files, so your files stay as they are. Containers always get copies. Default: false.
   */
  readonly privateFiles?: boolean;
  /**
   * Sources of bind mounts that services get as they are, so that they can change your files: no copy for containers,
   * and no private view for processes. Relative paths start at the compose file.
   */
  readonly mountAsIs?: readonly string[];
}

export interface Parts
  extends Required<
    Pick<
      TargetDefinition,
      'project' | 'services' | 'nodes' | 'ports' | 'options' | 'prepare' | 'start' | 'readyWithinMs'
    >
  > {
  /** By service, for those that an open port doesn't show to be ready. */
  readonly ready: Readonly<Record<string, string | RegExp | Target['ready']>>;
}

const oneLocation = z.union([z.string().min(1), z.instanceof(URL)]);
const locationSchema = z.union([oneLocation, z.array(oneLocation).min(1)], 'expected a path or URL, or a list of them');
const schema = z.strictObject({
  commands: z.record(z.string(), z.string().min(1)).optional(),
  prepare: z.string().trim().min(1).optional(),
  mayReach: z.array(z.string().min(1)).optional(),
  without: z.array(z.string()).optional(),
  replicas: z.record(z.string(), z.int().min(1).max(20)).optional(),
  profiles: z.array(z.string().min(1)).optional(),
  outside: z.array(z.hostname('expected the name of a host, such as api.pay.example')).optional(),
  privateFiles: z.boolean().optional(),
  mountAsIs: z.array(z.string().min(1)).optional(),
});
const example = "compose('compose.yaml', { commands: { api: 'node server.js' }, without: ['grafana'] })";

/**
 * Makes the nodes of a target from compose files; spread the result into `defineTarget`. One file brings along what
 * `docker compose up` would merge with it; a list is merged as it is. A relative path starts at the directory in which
 * the command runs. Throws if the files can't be used.
 */
export function compose(location: Location | readonly Location[], options: ComposeOptions = {}): Parts {
  requireShape('compose', locationSchema, location, example);
  requireShape('compose', schema, options, example);
  return partsOf(openProject(location, options.profiles), options);
}

export function partsOf(project: Project, options: ComposeOptions): Parts {
  const { commands = {}, without = [], replicas = {}, outside = [], privateFiles = false } = options;
  const { files, profiles, invocation, variablesOf, directory, defaults, read } = project;
  const mountAsIs = (options.mountAsIs ?? []).map((source) => path.resolve(directory, source));
  const { names } = read({});
  const unknown = [...Object.keys({ ...commands, ...replicas }), ...without].find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`compose: there is no service ${unknown}, only ${names.join(', ')}`);
  const servicesWith = (values: OptionValues = {}): readonly Service[] =>
    read(values)
      .started.map((service) => withReplicas(service, replicas))
      .filter((service) => !without.includes(service.name) && service.replicas > 0)
      .map((service) =>
        Object.hasOwn(commands, service.name)
          ? { ...service, ...service.withoutBuild, hasOwnCommand: true }
          : { ...service, hasOwnCommand: false },
      )
      .map((service) => (serverOf(service) === undefined ? service : withLoginFiles(service)));
  const usual = servicesWith();
  const stores = usual.flatMap((one) => ((serverOf(one) ?? usualPortOf(one)) === undefined ? [] : one.name));
  const serviceOf = (name: string, values: OptionValues): Service => {
    const [before, chosen] = [usual, servicesWith(values)].map((among) => among.find((one) => one.name === name));
    if (before && chosen && isDeepStrictEqual([before.ports, serverOf(before)], [chosen.ports, serverOf(chosen)]))
      return chosen;
    throw new Error(
      `an option changes the ports, the image or the replicas of ${name}, which are read before the options; set that variable in the environment`,
    );
  };
  return {
    project: {
      files,
      profiles,
      invocation,
      without,
      replicas,
      outside,
      mountAsIs,
      mayReach: options.mayReach ?? [],
      variablesOf,
      ...(options.prepare !== undefined && { prepare: { command: options.prepare, directory, stores } }),
      inboxesOf: (values) =>
        read(values)
          .started.filter(({ name }) => without.includes(name))
          .flatMap(inboxesOf),
      withoutSmtpLogin: (values) => read(values).started.flatMap((one) => (offersNoLogin(one) ? one.name : [])),
      hostsOf: (values, scale) => new Map(servicesWith(values).flatMap((one) => hostsOf(withReplicas(one, scale)))),
      filesOf: (values) => ({ ...filesOf(servicesWith(values)), arePrivate: privateFiles, asIs: mountAsIs }),
    },
    services: (values) => ({
      lives: new Map(servicesWith(values).map((service) => [service.name, lifeOf(service)])),
      settings: new Map(
        servicesWith(values).map((service, _, all) => {
          const { name, environment, given } = withLoginFiles(service);
          const keepsFiles = given.volumes.some(({ type, read_only }) => type === 'volume' && read_only !== true);
          return [
            name,
            { environment, command: wordsRun(service), keepsFiles, twinOf: twinOf(service, all, commands) },
          ];
        }),
      ),
      reasonsForContainers: () => reasonsForContainers(servicesWith(values)),
      outdatedBuilds: () => outdatedBuilds(servicesWith(values)),
      checkAsProcesses() {
        refuseOtherSystem(servicesWith(values));
        return notApplied(servicesWith(values));
      },
    }),
    nodes: (given?: { readonly targetOptions?: OptionValues }) => servicesWith(given?.targetOptions).flatMap(nodesOf),
    ports: Object.fromEntries(usual.flatMap((service) => portsOf(service).map((ports) => [service.name, ports]))),
    options: Object.fromEntries(
      [...defaults].map(([name, value]) => [
        name,
        { default: '', description: `A variable of the compose file. If empty: that of the environment, or ${value}` },
      ]),
    ),
    prepare: ({ name, role }, placement, { targetOptions }) => {
      requireOwnName(name, placement);
      const service = serviceOf(role, targetOptions);
      return service.hasOwnCommand ? undefined : serverOf(service)?.prepare?.(service, placement);
    },
    start: ({ role }, placement, { targetOptions }) => {
      const service = serviceOf(role, targetOptions);
      return startOf(service, service.hasOwnCommand ? commands[role] : undefined, placement);
    },
    // A broker takes seconds to start, and many times as long on a busy machine.
    readyWithinMs: 90_000,
    ready: Object.fromEntries(
      usual.flatMap((service) => {
        const ask = serverOf(service)?.ready;
        return ask === undefined ? [] : [[service.name, (_node, url, signal) => ask(url, signal, service)]];
      }),
    ),
  };
}

/** None for a service that listens nowhere, such as a worker. */
function portsOf(service: Service): readonly Ports[] {
  const main = serverOf(service)?.port;
  // The program of this machine has no plug-ins, so it serves no other port of the image.
  if (main !== undefined) return [{ ...main, port: serverOf(service)?.portOf?.(service) ?? main.port }];
  // Only containers can have more, and their ports need not be declared.
  const ports = service.ports.length > 0 ? service.ports.slice(0, portsMax) : [usualPortOf(service) ?? []].flat();
  return ports.length === 0 ? [] : [Object.fromEntries(ports.map((port) => [`port-${port}`, { port }]))];
}

function requireOwnName(name: string, placement: NodePlacement): void {
  if (placement.hostOf(name) === name) return;
  throw new Error(
    'services of a compose file call each other by name, so they need networks of their own; `harness doctor` says why there are none, and --driver docker needs none',
  );
}

function startOf(service: Service, ownCommand: string | undefined, placement: NodePlacement): GivenCommand {
  const exec = (words: readonly string[]): string => `exec ${words.map(quoted).join(' ')}`;
  const server = ownCommand === undefined ? serverOf(service) : undefined;
  if (server !== undefined)
    return server.optionsIn(service.command) === undefined
      ? startByScript(server, service, placement)
      : server.start(service, placement);
  const usual = ownCommand === undefined ? usualCommandOf(service) : undefined;
  if (usual !== undefined) return processOf(service, `exec ${usual}`, placement);
  const start = startInDockerfile(service);
  if (start !== undefined) return processOf(start, exec(start.command), placement);
  const { command, directory } = startInComposeFile(service);
  const words = imageOf(service) === undefined ? command : withMountedFiles(service, command);
  const environment = { ...variablesOfPort(service), ...service.environment };
  return processOf({ directory, environment }, ownCommand ?? exec(words), placement);
}

function processOf(
  { directory, environment }: Pick<Service, 'directory' | 'environment'>,
  command: string,
  { dataDirectory }: NodePlacement,
): GivenCommand {
  return {
    argv: ['sh', '-euc', `cd "$1"; ${command}`, 'sh', directory],
    // In a fresh home, npm looks for its own update, and the run would advise a stand-in for the registry.
    env: { DATA_DIR: dataDirectory, npm_config_update_notifier: 'false', ...environment },
  };
}
