/** The keys of a merged compose file that are read. `merge.ts` has made their short forms long. */
import { z } from 'zod';

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
/** After interpolation, it can be a text. */
const flag = scalar.transform((text) => /^(?:true|yes|y|on)$/i.test(text));
const words = z.union([z.string(), z.array(scalar)]).nullish();
const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((list) => list ?? []);

const envFile = z.preprocess(
  (given) => (typeof given === 'string' ? { path: given } : given),
  z.looseObject({ path: z.string(), required: flag.optional(), format: z.string().optional() }),
);
const port = z.union([
  scalar,
  z
    .looseObject({
      target: scalar,
      host_ip: z.string().optional(),
      published: scalar.optional(),
      protocol: z.string().default('tcp'),
    })
    .transform(({ host_ip: address, published, target, protocol }) =>
      [published && address, published, `${target}/${protocol}`].filter(Boolean).join(':'),
    ),
]);
const volume = z.preprocess(
  (given) => {
    if (typeof given !== 'string') return given;
    const [source = '', target, mode = ''] = given.split(':');
    if (target === undefined) return { target: source };
    return {
      type: /^[./~]/.test(source) ? 'bind' : 'volume',
      source,
      target,
      read_only: mode.split(',').includes('ro'),
    };
  },
  z.looseObject({
    type: z.string().default('volume'),
    source: z.string().default(''),
    target: z.string(),
    read_only: flag.optional(),
  }),
);
/** A config or a secret. */
const grant = z.preprocess(
  (given) => (typeof given === 'string' ? { source: given } : given),
  z.looseObject({ source: z.string(), target: z.string().optional() }),
);
const granted = z
  .record(
    z.string(),
    z
      .looseObject({ file: z.string().optional(), environment: z.string().optional(), content: scalar.optional() })
      .nullable(),
  )
  .nullish();
const dependency = z.looseObject({
  condition: z
    .enum(['service_started', 'service_healthy', 'service_completed_successfully'])
    .default('service_started'),
  required: flag.optional(),
});

const serviceSchema = z.looseObject({
  image: z.string().optional(),
  build: z
    .looseObject({
      context: z.string().default('.'),
      dockerfile: scalar.nullish(),
      dockerfile_inline: scalar.nullish(),
      target: scalar.nullish(),
      args: z.record(z.string(), scalar.nullable()).nullish(),
    })
    .nullish(),
  entrypoint: words,
  command: words,
  working_dir: z.string().optional(),
  environment: z.record(z.string(), scalar.nullable()).nullish(),
  env_file: listOf(envFile),
  ports: listOf(port),
  expose: listOf(scalar),
  volumes: listOf(volume),
  configs: listOf(grant),
  secrets: listOf(grant),
  depends_on: z.record(z.string(), dependency.nullable()).nullish(),
  profiles: listOf(z.string()),
  container_name: z.string().optional(),
  hostname: z.string().optional(),
  links: listOf(z.string()),
  networks: z.record(z.string(), z.looseObject({ aliases: listOf(z.string()) }).nullable()).nullish(),
  restart: scalar.optional(),
  init: flag.nullish(),
  stop_signal: scalar.nullish(),
  stop_grace_period: scalar.nullish(),
  healthcheck: z.looseObject({ test: words, timeout: scalar.optional(), disable: flag.optional() }).nullish(),
  scale: scalar.optional(),
  deploy: z
    .looseObject({
      replicas: scalar.optional(),
      restart_policy: z
        .looseObject({ condition: z.string().default('any'), max_attempts: scalar.optional() })
        .nullish(),
    })
    .nullish(),
});
const fileSchema = z.looseObject({
  services: z.record(z.string(), serviceSchema, 'expected the services, by name'),
  configs: granted,
  secrets: granted,
});

export type GivenService = z.infer<typeof serviceSchema>;
export type GivenFile = z.infer<typeof fileSchema>;

/** Throws if the file has a mistake. */
export function validated(file: unknown): GivenFile {
  const { data, error } = fileSchema.safeParse(file);
  if (data !== undefined) return data;
  throw new Error([error.issues[0]?.path.join('.'), error.issues[0]?.message].filter(Boolean).join(': '));
}
