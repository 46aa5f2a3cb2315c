/** The services of a compose file, as far as a run needs them. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { parseEnv } from 'node:util';
import { z } from 'zod';

export interface Service {
  readonly name: string;
  /** Without registry and tag: `postgres` for `docker.io/library/postgres:16`. */
  readonly image: string | undefined;
  /** `entrypoint` and `command`, as words of a shell. Empty: only the image knows what it starts. */
  readonly command: string;
  readonly replicas: number;
  /** The folder that it is built from, or else that of the compose file. */
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
  /** The TCP ports that it listens on. */
  readonly ports: readonly number[];
  /** Files and folders of this machine, by their path in the container. */
  readonly mounts: ReadonlyMap<string, string>;
}

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const words = z.union([z.string(), z.array(scalar)]).nullish();
const envFile = z.union([z.string(), z.looseObject({ path: z.string(), required: z.boolean().optional() })]);
const elsewhere = z.never('is not supported; `docker compose config` prints one file without it').optional();

const serviceSchema = z.looseObject({
  image: z.string().optional(),
  build: z
    .union([z.string(), z.looseObject({ context: z.string().default('.') }).transform(({ context }) => context)])
    .default('.'),
  entrypoint: words,
  command: words,
  environment: z.union([z.array(z.string()), z.record(z.string(), scalar.nullable())]).nullish(),
  env_file: z.union([envFile.transform((one) => [one]), z.array(envFile)]).default([]),
  ports: z
    .array(
      z.union([
        scalar,
        z
          .looseObject({ target: scalar, protocol: z.string().default('tcp') })
          .transform((port) => `${port.target}/${port.protocol}`),
      ]),
    )
    .default([]),
  expose: z.array(scalar).default([]),
  volumes: z
    .array(
      z.union([
        z.string(),
        z
          .looseObject({ source: z.string().default(''), target: z.string() })
          .transform((mount) => `${mount.source}:${mount.target}`),
      ]),
    )
    .default([]),
  depends_on: z.union([z.array(z.string()), z.record(z.string(), z.unknown()).transform(Object.keys)]).default([]),
  profiles: z.array(z.string()).default([]),
  scale: scalar.optional(),
  deploy: z.looseObject({ replicas: scalar.optional() }).nullish(),
  extends: elsewhere,
});
const fileSchema = z.looseObject({
  services: z.record(z.string(), serviceSchema, 'expected the services, by name'),
  include: elsewhere,
});

type Given = z.infer<typeof serviceSchema>;
type Values = Readonly<Record<string, string | undefined>>;

/**
 * Those that `docker compose up` starts, each after those that it depends on. `values`: the variables. Throws if the
 * file has a mistake.
 */
export function servicesIn(file: unknown, directory: string, values: Values): readonly Service[] {
  const { data, error } = fileSchema.safeParse(file);
  if (data === undefined)
    throw new Error([error.issues[0]?.path.join('.'), error.issues[0]?.message].filter(Boolean).join(': '));
  const all = new Map(Object.entries(data.services));
  const inOrder = new Map<string, Given>();
  const add = (name: string, dependants: readonly string[]): void => {
    const service = all.get(name);
    if (service === undefined) throw new Error(`${dependants.at(-1)} depends on ${name}, which is no service`);
    if (dependants.includes(name))
      throw new Error(`these services depend on each other: ${[...dependants, name].join(' → ')}`);
    if (inOrder.has(name)) return;
    for (const needed of service.depends_on) add(needed, [...dependants, name]);
    inOrder.set(name, service);
  };
  for (const [name, { profiles }] of all) if (profiles.length === 0) add(name, []);
  return [...inOrder].map(([name, given]) => ({
    name,
    image: given.image?.split('@')[0]?.split('/').at(-1)?.split(':')[0],
    command: [given.entrypoint, given.command]
      .flatMap((part) => (typeof part === 'string' ? wordsIn(part) : (part ?? [])))
      .map(quoted)
      .join(' '),
    replicas: Number(given.deploy?.replicas ?? given.scale ?? 1),
    directory: path.resolve(directory, given.build),
    environment: environmentOf(given, directory, values),
    ports: [...new Set([...given.ports, ...given.expose].flatMap((port) => portsIn(name, port)))],
    mounts: new Map(given.volumes.flatMap((volume) => mountIn(volume, directory))),
  }));
}

/** Compose splits a string as a shell does, but a line end is a space to it, and it expands nothing. */
function wordsIn(text: string): readonly string[] {
  const found = text.replaceAll('\\\n', '').match(/(?:[^\s"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*'|["'])+/gs) ?? [];
  return found.map((word) =>
    word.replace(
      /\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'/gs,
      (_, escaped?: string, double?: string, single?: string) =>
        escaped ?? single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? '',
    ),
  );
}

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** A file that is not there has none. */
export function readVariables(file: string): Values {
  return existsSync(file) ? (parseEnv(readFileSync(file, 'utf8').replace(/^\uFEFF/, '')) as Values) : {};
}

function environmentOf(
  { environment, env_file: files }: Given,
  directory: string,
  values: Values,
): Readonly<Record<string, string>> {
  const fromFiles = files.flatMap((given) => {
    const { path: name, required = true } = typeof given === 'string' ? { path: given } : given;
    const file = path.resolve(directory, name);
    if (required && !existsSync(file)) throw new Error(`env_file: there is no ${file}`);
    return Object.entries(readVariables(file));
  });
  const own = Array.isArray(environment)
    ? environment.map((line) => /^([^=]*)(?:=(.*))?$/s.exec(line)?.slice(1) as [string, string | undefined])
    : Object.entries(environment ?? {});
  // A name without a value passes on the value that it has outside.
  const all = [...fromFiles, ...own.map(([name, value]) => [name, value ?? values[name]] as const)];
  return Object.fromEntries(all.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

/** Each gets a proxy for each caller. */
const rangeMax = 20;

/** `127.0.0.1:8080-8081:80-81/tcp` has the ports 80 and 81. */
function portsIn(service: string, text: string): readonly number[] {
  const [, first, last = first, protocol = 'tcp'] = /(?:^|:)(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(text) ?? [];
  const count = Number(last) - Number(first) + 1;
  if (!(count >= 1 && count <= rangeMax))
    throw new Error(`${service}: expected a port such as "8080:80", or a range of up to ${rangeMax}, got ${text}`);
  return protocol === 'tcp' ? Array.from({ length: count }, (_, index) => Number(first) + index) : [];
}

/** A source that is no path names a volume. Nodes have a data directory instead. */
function mountIn(volume: string, directory: string): readonly (readonly [string, string])[] {
  const [source = '', target] = volume.split(':');
  return target !== undefined && /^[./]/.test(source)
    ? [[target.replace(/\/$/, ''), path.resolve(directory, source)]]
    : [];
}
