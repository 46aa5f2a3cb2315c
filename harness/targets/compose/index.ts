/**
 * The nodes of a target, from a compose file. Each service is a node and a role with its name. As processes in networks
 * of their own, they reach each other under the same names and ports as in containers. With `--attach`, the containers
 * that compose has started are tested instead.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { z } from 'zod';
import { messageOf } from '../../../core/util/message-of.ts';
import { requireShape } from '../../definition-problem.ts';
import type { GivenCommand, StartOptions, TargetDefinition } from '../definition.ts';
import type { Ports } from '../ports.ts';
import type { NodePlacement, Target } from '../target.ts';
import { images } from './images/index.ts';
import { readVariables, type Service, servicesIn } from './services.ts';
import { defaultsIn, interpolate, mapTexts } from './variables.ts';

export interface ComposeOptions {
  /**
   * By service, the shell command that starts it on this machine. Needed where the compose file has no `command`, or
   * one that works only in the image.
   */
  readonly commands?: Readonly<Record<string, string>>;
  /** Services that the run doesn't need, such as a dashboard. */
  readonly without?: readonly string[];
  /** Hosts outside the project that its containers may call, such as `api.pay.example`. They reach no others. */
  readonly outside?: readonly string[];
  /**
   * Sources of bind mounts that containers get as they are, so that they can change your files. Others are copied.
   * Relative paths start at the compose file.
   */
  readonly mountAsIs?: readonly string[];
}

interface Parts
  extends Required<
    Pick<TargetDefinition, 'project' | 'nodes' | 'ports' | 'options' | 'prepare' | 'start' | 'readyWithinMs'>
  > {
  /** By service. */
  readonly ready: Readonly<Record<string, string | Target['ready']>>;
}

const schema = z.strictObject({
  commands: z.record(z.string(), z.string().min(1)).optional(),
  without: z.array(z.string()).optional(),
  outside: z.array(z.hostname('expected the name of a host, such as api.pay.example')).optional(),
  mountAsIs: z.array(z.string().min(1)).optional(),
});

/** A relative path starts at the directory in which the command runs. Throws if the file can't be used. */
export function compose(location: string | URL, options: ComposeOptions = {}): Parts {
  requireShape(
    'compose',
    schema,
    options,
    "compose('compose.yaml', { commands: { api: 'node server.js' }, without: ['grafana'] })",
  );
  const { commands = {}, without = [], outside = [], mountAsIs = [] } = options;
  const file = typeof location === 'string' ? path.resolve(location) : fileURLToPath(location);
  const { defaults, servicesWith } = read(file);
  const all = servicesWith({});
  const unknown = [...Object.keys(commands), ...without].find((name) => !all.some((service) => service.name === name));
  if (unknown !== undefined)
    throw new Error(`compose: there is no service ${unknown}, only ${all.map(({ name }) => name).join(', ')}`);
  const services = all.filter(({ name }) => !without.includes(name));
  const imageOf = (service: Service): ReturnType<typeof images.get> => images.get(service.image ?? '');
  const repeated = services.find(({ replicas }) => replicas !== 1);
  if (repeated !== undefined)
    throw new Error(
      `compose: ${repeated.name} has ${repeated.replicas} replicas, but a service is one node; make a service of each, so that faults can tell them apart`,
    );
  const serviceOf = (name: string, { targetOptions }: StartOptions): Service => {
    const [usual, chosen] = [all, servicesWith(targetOptions)].map((among) =>
      among.find((service) => service.name === name),
    ) as [Service, Service];
    if (isDeepStrictEqual([usual.ports, usual.image, usual.replicas], [chosen.ports, chosen.image, chosen.replicas]))
      return chosen;
    throw new Error(
      `an option changes the ports, the image or the replicas of ${name}, which are read before the options; set that variable in the environment`,
    );
  };
  return {
    project: {
      files: [file],
      profiles: [],
      without,
      outside,
      mountAsIs: mountAsIs.map((source) => path.resolve(path.dirname(file), source)),
      variablesOf: (given) => variablesOf(given, defaults),
    },
    nodes: () => services.map(({ name }) => ({ name, role: name })),
    ports: Object.fromEntries(services.flatMap((service) => portsOf(service).map((ports) => [service.name, ports]))),
    options: Object.fromEntries(
      [...defaults].map(([name, value]) => [
        name,
        { default: '', description: `A variable of the compose file. If empty: that of the environment, or ${value}` },
      ]),
    ),
    prepare: ({ name }, placement, given) => {
      requireOwnName(name, placement);
      requireCommands(
        services.filter((service) => !Object.hasOwn(commands, service.name) && imageOf(service) === undefined),
      );
      const service = serviceOf(name, given);
      return Object.hasOwn(commands, name) ? undefined : imageOf(service)?.prepare?.(service, placement);
    },
    start: ({ name }, placement, given) => {
      const service = serviceOf(name, given);
      if (Object.hasOwn(commands, name)) return processOf(service, commands[name] ?? '', placement);
      return imageOf(service)?.start(service, placement) ?? processOf(service, `exec ${service.command}`, placement);
    },
    // A broker takes seconds to start, and many times as long on a busy machine.
    readyWithinMs: 90_000,
    ready: Object.fromEntries(
      services.map((service) => {
        const ask = imageOf(service)?.ready;
        if (ask !== undefined) return [service.name, (_node, url, signal) => ask(url, signal)];
        return [service.name, portsOf(service).length === 0 ? () => Promise.resolve(true) : 'tcp'];
      }),
    ),
  };
}

interface ComposeFile {
  /**
   * Variables that have a default. They become options of the target, so that a run records the values that it was
   * given.
   */
  readonly defaults: ReadonlyMap<string, string>;
  servicesWith(options: StartOptions['targetOptions']): readonly Service[];
}

function read(file: string): ComposeFile {
  const explained = <Result>(work: () => Result): Result => {
    try {
      return work();
    } catch (cause) {
      throw new Error(`compose: ${file}: ${messageOf(cause)}`, { cause });
    }
  };
  const parsed: unknown = explained(() => parse(readFileSync(file, 'utf8'), { merge: true, logLevel: 'error' }));
  const directory = path.dirname(file);
  const defaults = new Map<string, string>();
  mapTexts(parsed, (text) => {
    for (const [name, value] of defaultsIn(text)) if (!defaults.has(name)) defaults.set(name, value);
    return text;
  });
  return {
    defaults,
    servicesWith: (options) =>
      explained(() => {
        const values = {
          ...readVariables(path.join(directory, '.env')),
          ...process.env,
          ...variablesOf(options, defaults),
        };
        return servicesIn(
          mapTexts(parsed, (text) => interpolate(text, values)),
          directory,
          values,
        );
      }),
  };
}

function variablesOf(
  options: StartOptions['targetOptions'],
  defaults: ComposeFile['defaults'],
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, value]) =>
      value === '' || !defaults.has(name) ? [] : [[name, String(value)]],
    ),
  );
}

/** None for a service that listens nowhere, such as a worker. */
function portsOf({ image = '', ports }: Service): readonly Ports[] {
  const main = images.get(image)?.port;
  // The program of this machine has no plug-ins, so it serves no other port of the image.
  if (main !== undefined) return [main];
  return ports.length === 0 ? [] : [Object.fromEntries(ports.map((port) => [`port-${port}`, { port }]))];
}

function requireOwnName(name: string, placement: NodePlacement): void {
  if (placement.hostOf(name) === name) return;
  throw new Error(
    'services of a compose file call each other by name, so they need networks of their own; `harness doctor` says why there are none',
  );
}

/** Not when the file is read: containers that run already need no commands. */
function requireCommands(services: readonly Service[]): void {
  const names = services.flatMap(({ name, command }) => (command === '' ? [name] : []));
  if (names.length === 0) return;
  throw new Error(
    `the compose file has no \`command\` for ${names.join(', ')}; say how each starts on this machine, as in compose(file, { commands: { ${names[0]}: 'exec bin/server' } }), or test the containers with --driver docker --attach`,
  );
}

function processOf(
  { directory, environment }: Service,
  command: string,
  { dataDirectory }: NodePlacement,
): GivenCommand {
  return {
    argv: ['sh', '-euc', `cd "$1"; ${command}`, 'sh', directory],
    env: { DATA_DIR: dataDirectory, ...environment },
  };
}
