/**
 * Images for which a program of this machine can stand in, by their name. A new one is a file here and a line below.
 */
import type { Service } from '../services.ts';
import type { Image } from './image.ts';
import { mariadb } from './mariadb.ts';
import { postgres } from './postgres.ts';
import { rabbitmq } from './rabbitmq.ts';
import { redis } from './redis.ts';

const images: ReadonlyMap<string, Image> = new Map(Object.entries({ mariadb, postgres, rabbitmq, redis }));

const pathOf = ({ given }: Service): readonly string[] => given.image?.split('@')[0]?.split('/') ?? [];

/** By the last part of its name, so also for an image of another publisher. */
export function imageOf(service: Service): Image | undefined {
  return images.get(pathOf(service).at(-1)?.split(':')[0] ?? '');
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
