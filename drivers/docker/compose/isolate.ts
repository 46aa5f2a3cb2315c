/**
 * Makes a project the run's own: it shares no container, network or volume with the user's, and leads nowhere else.
 * Bind mounts are the business of `copies.ts`.
 */
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { type Model, type Mount, mapValues, omit, type Service } from './model.ts';

export interface Isolation {
  /** The name of the run's project. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly without: readonly string[];
}

export function isolate(model: Model, { name, labels, without }: Isolation): Model {
  const services = omit(model.services, without);
  refuseWaysOut(services);
  return {
    ...model,
    name,
    services: mapValues(services, (service, key) => ({
      ...omit(service, ['profiles', 'external_links', 'develop', 'label_file']),
      ...imageOf(service, key, model),
      labels: { ...service.labels, ...labels },
      // Logs are evidence, and other log drivers send them elsewhere.
      logging: { driver: 'json-file' },
      depends_on: omit(service.depends_on ?? {}, without),
      links: (service.links ?? []).filter((link) => !without.includes(link.split(':')[0] ?? '')),
      volumes: (service.volumes ?? []).map((mount) => bindBehind(mount, model) ?? mount),
    })),
    // A fixed name, `external`, or a driver and its options could each lead to what the user keeps.
    volumes: mapValues(model.volumes, (_volume, key) => ({ name: `${name}_${key}`, labels })),
    networks: mapValues(model.networks, ({ ipam }, key) => ({
      name: `${name}_${key}`,
      labels,
      internal: true,
      enable_ipv6: false,
      // Fixed addresses need their ranges.
      ipam: hasFixedAddress(services, key)
        ? { config: ipam?.config?.filter(({ subnet }) => subnet?.includes(':') !== true) ?? [] }
        : {},
    })),
  };
}

/** An image that the file builds without naming it gets the same name in each run, which keeps its cache. */
function imageOf({ image, build }: Service, key: string, { name, services }: Model): Service {
  const isNamed = (other: string): boolean =>
    services[other]?.image === undefined &&
    [`${name}-${other}`, `${name}_${other}`].includes(image?.replace(/:latest$/, '') ?? '');
  const builder = image === undefined ? key : Object.keys(services).find(isNamed);
  return {
    image: builder === undefined ? image : `seamproof-${name}-${builder}`.toLowerCase().replace(/[^a-z0-9]+/g, '-'),
    ...(build === undefined ? {} : { build: omit(build as object, ['tags', 'cache_to']) }),
  };
}

/** Volumes that hold something for the user, and nothing in the run. */
export function emptiedVolumes({ volumes }: Model): readonly string[] {
  return Object.keys(volumes).filter((key) => Boolean(volumes[key]?.external));
}

function hasFixedAddress(services: Model['services'], network: string): boolean {
  return Object.values(services).some(({ networks }) => networks?.[network]?.['ipv4_address'] !== undefined);
}

/** A volume can be a folder of the user in disguise. */
function bindBehind({ type, source = '', target, read_only }: Mount, { volumes }: Model): Mount | undefined {
  const { o = '', device } = (type === 'volume' ? volumes[source]?.driver_opts : undefined) ?? {};
  if (device === undefined || !/\br?bind\b/.test(o)) return undefined;
  return { type: 'bind', source: device, target, read_only: read_only ?? false };
}

function refuseWaysOut(services: Model['services']): void {
  const found = Object.entries(services).flatMap(([name, service]) =>
    waysOutOf(service).map((way) => `${name} has ${way}`),
  );
  if (found.length === 0) return;
  throw new InfrastructureError(
    'deploy',
    `a run can't keep these services to itself, or see their connections: ${found.join('; ')}`,
    'change that in a second compose file for tests, or leave the service out: --without, or in a target compose(file, { without: [...] })',
  );
}

function waysOutOf({ network_mode: mode = 'none', volumes_from: shared = [], ...rest }: Service): readonly string[] {
  return [
    ...(mode === 'none' || mode.startsWith('service:') ? [] : [`\`network_mode: ${mode}\``]),
    ...shared.filter((owner) => owner.startsWith('container:')).map((owner) => `\`volumes_from: ${owner}\``),
    ...['provider', 'models', 'use_api_socket'].filter((key) => Boolean(rest[key])).map((key) => `\`${key}\``),
  ];
}
