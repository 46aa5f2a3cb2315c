/** The services of a compose file, as far as a run needs them. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { Condition } from '../services.ts';
import { readVariables } from './env-file.ts';
import { type GivenFile, type GivenService, validated } from './schema.ts';
import { isScript } from './shell.ts';
import type { Values } from './variables.ts';

export interface Mount {
  /** The key of the service that names it. */
  readonly key: 'volumes' | 'configs' | 'secrets';
  /** A file or folder of this machine. `undefined`: the engine provides it, as it does a named volume. */
  readonly source: string | undefined;
  readonly isWritable?: boolean;
  /** Of a secret or config that is no file. */
  readonly content?: string;
}

export interface Service {
  readonly name: string;
  /** `entrypoint` and `command`. Empty: only the image knows what it starts. */
  readonly command: readonly string[];
  /** The target has an entry for it in `commands`. */
  readonly hasOwnCommand?: boolean;
  readonly replicas: number;
  /** The folder that it is built from, or else that of the compose file. */
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
  /** The TCP ports that it listens on. */
  readonly ports: readonly number[];
  /** By their path in the container. */
  readonly mounts: ReadonlyMap<string, Mount>;
  /** Only services that are started. */
  readonly dependsOn: ReadonlyMap<string, Condition>;
  /** Of one that runs the image of another: how it is for a command that the target gives. */
  readonly withoutBuild?: Pick<Service, 'directory' | 'given'>;
  /** All its keys, as the merged files have them. */
  readonly given: GivenService;
}

export interface ReadServices {
  /** Those that `docker compose up` starts, each after those that it depends on. */
  readonly started: readonly Service[];
  /** Also of those whose profiles are off. */
  readonly names: readonly string[];
}

interface Context {
  readonly directory: string;
  readonly profiles: readonly string[];
  readonly values: Values;
}

/** Many steps compare each service with all others. */
const servicesMax = 500;

/** Throws if the file has a mistake. */
export function servicesIn(merged: unknown, context: Context): ReadServices {
  const { directory, profiles } = context;
  const file = validated(merged);
  const count = Object.keys(file.services).length;
  if (count > servicesMax) throw new Error(`there are ${count} services, and the limit is ${servicesMax}`);
  const all = new Map(Object.entries(file.services).map(([name, given]) => [name, withBuild(given, file)]));
  const isOn = (given: GivenService | undefined): boolean =>
    given !== undefined &&
    (given.profiles.length === 0 || profiles.some((profile) => profile === '*' || given.profiles.includes(profile)));
  const inOrder = new Map<string, Service>();
  const add = (name: string, dependants: readonly string[]): void => {
    const given = all.get(name);
    if (given === undefined) throw new Error(`${dependants.at(-1)} depends on ${name}, which is no service`);
    if (dependants.includes(name))
      throw new Error(`these services depend on each other: ${[...dependants, name].join(' → ')}`);
    if (inOrder.has(name)) return;
    const dependsOn = new Map<string, Condition>([
      ...given.links.map((link) => [link.split(':')[0] ?? '', 'service_started'] as const),
      ...Object.entries(given.depends_on ?? {})
        .filter(([needed, how]) => how?.required !== false || isOn(all.get(needed)))
        .map(([needed, how]) => [needed, how?.condition ?? 'service_started'] as const),
    ]);
    for (const needed of dependsOn.keys()) add(needed, [...dependants, name]);
    inOrder.set(name, {
      name,
      command: [given.entrypoint, given.command].flatMap((part) =>
        typeof part === 'string' ? wordsIn(part) : (part ?? []),
      ),
      replicas: replicasOf(name, given),
      directory: path.resolve(directory, given.build?.context ?? '.'),
      environment: environmentOf(given, context),
      ports: [...new Set([...given.ports, ...given.expose].flatMap((port) => portsIn(name, port)))],
      mounts: mountsOf(given, file, context),
      dependsOn,
      given,
      ...(given !== file.services[name] && { withoutBuild: { directory, given: { ...given, build: undefined } } }),
    });
  };
  for (const [name, given] of all) if (isOn(given)) add(name, []);
  return { started: [...inOrder.values()], names: [...all.keys()] };
}

/** A service may run the image that another builds, and so has its Dockerfile. */
function withBuild(given: GivenService, { services }: GivenFile): GivenService {
  const tagOf = ({ image }: GivenService): string | undefined => image?.replace(/:latest$/, '');
  const builder = Object.values(services).find((one) => one.build && one.image && tagOf(one) === tagOf(given));
  return given.build || builder === undefined ? given : { ...given, build: builder.build };
}

function replicasOf(name: string, { deploy, scale }: GivenService): number {
  const text = deploy?.replicas ?? scale ?? '1';
  if (!/^\d+$/.test(text)) throw new Error(`${name}: expected a number of replicas, got ${text}`);
  return Number(text);
}

/** Compose splits a string as a shell does, but a line end is a space to it, and it expands nothing. */
export function wordsIn(text: string): readonly string[] {
  const found = text.replaceAll('\\\n', '').match(/(?:[^\s"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*'|["'])+/gs) ?? [];
  return found.map((word) =>
    word.replace(
      /\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'/gs,
      (_, escaped?: string, double?: string, single?: string) =>
        escaped ?? single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? '',
    ),
  );
}

/** The command, with its script split into words and given its variables. That is enough to find an option in it. */
export function wordsRun({ command, environment }: Service): readonly string[] {
  const given = (_: string, bare?: string, name = bare ?? '', usual = ''): string => environment[name] || usual;
  return command.flatMap((word, at) =>
    isScript(word, command[at - 1])
      ? wordsIn(word).map((part) =>
          part.replace(/;$/, '').replace(/\$(?:(\w+)|\{(\w+)(?::?-([^}]*)|:?\?[^}]*)?\})/g, given),
        )
      : word,
  );
}

function environmentOf(
  { environment, env_file: files }: GivenService,
  { directory, values }: Context,
): Service['environment'] {
  // A name without a value passes on the value that it has outside.
  const own = Object.fromEntries(
    Object.entries(environment ?? {}).map(([name, value]) => [name, value ?? values[name]]),
  );
  const outer = { ...withValues(own), ...values };
  const fromFiles = files.reduce<Values>((earlier, { path: name, required = true, format }) => {
    const file = path.resolve(directory, name);
    if (required && !existsSync(file)) throw new Error(`env_file: there is no ${file}`);
    return readVariables(file, { outer, earlier, isRaw: format === 'raw' });
  }, {});
  return withValues({ ...fromFiles, ...own });
}

function withValues(values: Values): Service['environment'] {
  return Object.fromEntries(
    Object.entries(values).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
}

/** `127.0.0.1:8080-8081:80-81/tcp` has the ports 80 and 81. */
function portsIn(service: string, text: string): readonly number[] {
  const [, first, last = first, protocol = 'tcp'] = /(?:^|:)(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(text) ?? [];
  const count = Number(last) - Number(first) + 1;
  if (!(count >= 1 && Number(last) <= 65_535))
    throw new Error(`${service}: expected a port such as "8080:80", or a range of ports, got ${text}`);
  return protocol.toLowerCase() === 'tcp' ? Array.from({ length: count }, (_, index) => Number(first) + index) : [];
}

function mountsOf(given: GivenService, file: GivenFile, { directory, values }: Context): Service['mounts'] {
  const mounts = new Map<string, Mount>();
  const add = (
    key: Mount['key'],
    target: string,
    source: string | undefined,
    isWritable = false,
    content?: string,
  ): void =>
    void mounts.set(path.posix.resolve(key === 'secrets' ? '/run/secrets' : '/', target), {
      key,
      isWritable,
      ...(content !== undefined && { content }),
      source: source === undefined ? undefined : path.resolve(directory, source.replace(/^~(?=\/|$)/, homedir)),
    });
  for (const { type, source, target, read_only: isReadOnly } of given.volumes)
    add('volumes', target, type === 'bind' ? source : undefined, isReadOnly !== true);
  for (const key of ['configs', 'secrets'] as const)
    for (const { source, target = source } of given[key]) {
      const { file: origin, environment = '', content = values[environment] } = file[key]?.[source] ?? {};
      add(key, target, origin, false, content);
    }
  return mounts;
}

/** The file or folder of this machine that a path in the container leads to, if a mount says so. */
export function sourceOf({ mounts }: Service, inside: string): string | undefined {
  let target = inside;
  while (target !== '' && !mounts.has(target)) target = target.slice(0, Math.max(0, target.lastIndexOf('/')));
  const source = mounts.get(target)?.source;
  return source === undefined ? undefined : path.resolve(source, `.${inside.slice(target.length)}`);
}
