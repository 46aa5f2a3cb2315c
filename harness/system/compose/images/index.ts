/**
 * Images for which a program of this machine can stand in, by their name. A new one is a file here and a line below.
 */

import type { Service } from '../services.ts';
import { quoted } from '../shell.ts';
import type { Image } from './image.ts';
import { mariadb } from './mariadb.ts';
import { postgres } from './postgres.ts';
import { rabbitmq } from './rabbitmq.ts';
import { redis } from './redis.ts';

const images: ReadonlyMap<string, Image> = new Map(Object.entries({ mariadb, postgres, rabbitmq, redis }));

/** The official image of PostgreSQL with an extension. */
const variants = /^(?:postgis\/postgis|(?:pgvector|ankane)\/pgvector|timescale\/timescaledb)$/;

/** Of servers for which no program stands in. A compose file need not name the port that the image exposes. */
const usualPorts: ReadonlyMap<string, number> = new Map(
  Object.entries({ mongo: 27_017, mysql: 3306, nats: 4222, postgresql: 5432, valkey: 6379 }),
);

interface PlainServer {
  readonly program: string;
  /** They keep its data in the run's folder, and let it be reached. */
  readonly options: string;
  /** The service's own flags that those replace. A flag in the first group takes a value. */
  readonly replaced: RegExp;
}

/** Servers that need no more than a folder for their data. */
const plainServers: ReadonlyMap<string, PlainServer> = new Map(
  Object.entries({
    mongo: {
      program: 'mongod',
      options: '--dbpath "$DATA_DIR" --bind_ip_all --nounixsocket',
      replaced: /^--(?:(dbpath|bind_ip)|(?:dbpath|bind_ip)=.*|bind_ip_all|nounixsocket)$/,
    },
    nats: {
      program: 'nats-server',
      options: '-sd "$DATA_DIR"',
      replaced: /^--?(?:(sd|store_dir)|(?:sd|store_dir)=.*)$/,
    },
  }),
);

const pathOf = ({ given }: Service): readonly string[] => given.image?.split('@')[0]?.split('/') ?? [];

const nameOf = (service: Service, parts = 1): string =>
  pathOf(service)
    .slice(-parts)
    .join('/')
    .replace(/:[^/]*$/, '');

export const isVariant = (service: Service): boolean => variants.test(nameOf(service, 2));

/** `undefined` also if the service runs another program of the image. */
export function usualPortOf(service: Service): number | undefined {
  const isServer = /^(?:$|-|mongod$|mysqld$|\w+-server$)/.test(service.command[0] ?? '');
  return isServer && !/(?:^| )(?:--port|-p)\b/.test(service.command.join(' '))
    ? usualPorts.get(nameOf(service))
    : undefined;
}

/** For a shell. `undefined` also if the image would set the server up, as with a first user or a mounted script. */
export function usualCommandOf(service: Service): string | undefined {
  const isSetUp =
    Object.keys(service.environment).some((name) => name.includes('INITDB_ROOT')) ||
    [...service.mounts.keys()].some((target) => !target.startsWith('/data'));
  const server = plainServers.get(nameOf(service));
  if (server === undefined || service.given.build || !isOfficial(service) || isSetUp) return undefined;
  const { program, options, replaced } = server;
  // The entry point of an official image puts its server before a command that begins with a flag.
  const flags = service.command.slice(service.command[0] === program ? 1 : 0);
  if (flags[0]?.startsWith('-') === false) return undefined;
  const kept = flags.filter((flag, at) => !replaced.test(flag) && !replaced.exec(flags[at - 1] ?? '')?.[1]);
  return [program, options, ...kept.map(quoted)].join(' ');
}

/** By the last part of its name, so also for an image of another publisher. */
export function imageOf(service: Service): Image | undefined {
  return isVariant(service) ? postgres : images.get(nameOf(service));
}

/** `redis`, `library/redis`, and these behind the host of a mirror. Not `bitnami/redis`. */
export function isOfficial(service: Service): boolean {
  const parts = pathOf(service);
  const before = parts.at(-2) ?? 'library';
  return before === 'library' || (parts.length === 2 && /[.:]|^localhost$/.test(before));
}

/** `undefined` also if the service runs another program of the image, as a migration does with `psql`. */
export function serverOf(service: Service): Image | undefined {
  const image = imageOf(service);
  if (image === undefined || (service.hasOwnCommand && image.inScript === undefined)) return undefined;
  const { command } = service;
  return image.optionsIn(command) !== undefined || image.inScript?.start.test(command.join(' ')) ? image : undefined;
}
