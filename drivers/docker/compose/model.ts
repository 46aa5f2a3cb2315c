/** A project as `docker compose config --format json` prints it. It contains secrets, so it is never written down. */
import { z } from 'zod';

const mountSchema = z.looseObject({
  type: z.string(),
  source: z.string().optional(),
  target: z.string(),
  read_only: z.boolean().optional(),
});

const serviceSchema = z.looseObject({
  image: z.string().optional(),
  container_name: z.string().optional(),
  hostname: z.string().optional(),
  network_mode: z.string().optional(),
  networks: z.record(z.string(), z.looseObject({ aliases: z.array(z.string()).optional() }).nullable()).optional(),
  links: z.array(z.string()).optional(),
  extra_hosts: z.union([z.array(z.string()), z.record(z.string(), z.unknown())]).optional(),
  sysctls: z.record(z.string(), z.unknown()).optional(),
  labels: z.record(z.string(), z.string()).optional(),
  environment: z.record(z.string(), z.string().nullable()).optional(),
  ports: z
    .array(z.looseObject({ target: z.int(), published: z.coerce.string().optional(), protocol: z.string().optional() }))
    .optional(),
  expose: z.array(z.coerce.string()).optional(),
  healthcheck: z.looseObject({ interval: z.string().optional(), retries: z.int().optional() }).optional(),
  volumes: z.array(mountSchema).optional(),
  volumes_from: z.array(z.string()).optional(),
  depends_on: z.record(z.string(), z.unknown()).optional(),
  scale: z.int().optional(),
  deploy: z.looseObject({ replicas: z.int().optional() }).optional(),
});

const networkSchema = z.looseObject({
  ipam: z.looseObject({ config: z.array(z.looseObject({ subnet: z.string().optional() })).optional() }).optional(),
});

const volumeSchema = z.looseObject({
  external: z.unknown().optional(),
  driver_opts: z.record(z.string(), z.coerce.string()).optional(),
});

export const modelSchema = z.looseObject({
  name: z.string(),
  services: z.record(z.string(), serviceSchema),
  networks: z.record(z.string(), networkSchema).default({}),
  volumes: z.record(z.string(), volumeSchema).default({}),
});

export type Model = z.infer<typeof modelSchema>;
export type Service = z.infer<typeof serviceSchema>;
export type Mount = z.infer<typeof mountSchema>;

/** Compose prints each `$` twice, so that its output can be read again. */
export const unescaped = (text: string): string => text.replaceAll('$$', () => '$');
export const escaped = (text: string): string => text.replaceAll('$', () => '$$');

export function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}

export function omit<Whole extends object>(whole: Whole, keys: readonly string[]): Whole {
  return Object.fromEntries(Object.entries(whole).filter(([key]) => !keys.includes(key))) as Whole;
}
