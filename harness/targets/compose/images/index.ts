/**
 * Images for which a program of this machine can stand in, by their name. A new one is a file here and a line below.
 */
import type { Image } from './image.ts';
import { postgres } from './postgres.ts';
import { rabbitmq } from './rabbitmq.ts';
import { redis } from './redis.ts';

export const images: ReadonlyMap<string, Image> = new Map(Object.entries({ postgres, rabbitmq, redis }));
