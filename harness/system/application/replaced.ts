/** Many compose files have the application too, for those who don't run it by hand. Its commands replace that. */
import { hostOf } from '../compose/hosts.ts';
import { imageOf, usualPortOf } from '../compose/images/index.ts';
import { calls } from '../compose/obstacles.ts';
import type { Service } from '../compose/services.ts';
import { isStore, isViewer } from '../compose/survey.ts';
import type { Process } from './process.ts';

const ofBackingService =
  /(?:^|\/)(?:minio|mc|localstack|azurite|elasticsearch|opensearch|meilisearch|typesense|clickhouse-server|(?:cp-)?zookeeper|pgbouncer|flyway|liquibase|migrate|dbmate|inbucket|mailcatcher|stripe-cli)(?:[:@]|$)/;
const ofGateway = /(?:^|\/)(traefik|nginx|caddy|haproxy)(?:[:@]|$)/;
export const ofTests = /^(?:playwright|cypress|e2e|k6|(?:e2e[_-])?tests?)$/;

export const isBacking = (service: Service): boolean =>
  (isStore(service) && !service.given.build) ||
  isViewer(service) ||
  (imageOf(service) ?? usualPortOf(service)) !== undefined ||
  ofBackingService.test(service.given.image ?? '');

export const publishedBy = ({ given }: Service): readonly number[] => hostOf(given).published.map(({ port }) => port);

const gatewayOf = ({ given }: Service): string | undefined => ofGateway.exec(given.image ?? '')?.[1];

function replaces({ name, port }: Process, service: Service): boolean {
  if (isBacking(service) || gatewayOf(service) !== undefined) return false;
  const published = publishedBy(service);
  return port === undefined || published.length === 0 ? name === service.name : published.includes(port);
}

/** The reasons, by name. Any other service stays, because a verdict may depend on a worker that repairs things. */
export function replacedAmong(
  services: readonly Service[],
  processes: readonly Process[],
): ReadonlyMap<string, string> {
  const replaced = services.filter((service) => processes.some((one) => replaces(one, service)));
  const whyNot = (service: Service): string | undefined => {
    const own = processes.find((one) => replaces(one, service));
    if (own !== undefined) return `${own.source} replaces this service`;
    // Traefik finds its services by their labels.
    const called = replaced.find(({ name }) => calls(service, name) || gatewayOf(service) === 'traefik');
    if (called === undefined || services.some((other) => other.dependsOn.has(service.name))) return undefined;
    if (gatewayOf(service) !== undefined) return `it is a gateway to ${called.name}`;
    return ofTests.test(service.name) ? `it tests ${called.name}` : undefined;
  };
  return new Map(services.flatMap((one) => [whyNot(one) ?? []].flat().map((why) => [one.name, why])));
}

/** None waits for what is replaced, because the processes start last. */
export const remaining = (services: readonly Service[], replaced: ReadonlyMap<string, string>): readonly Service[] =>
  services
    .filter(({ name }) => !replaced.has(name))
    .map((one) => ({ ...one, dependsOn: new Map([...one.dependsOn].filter(([name]) => !replaced.has(name))) }));

/** As the key of a compose service. A process reaches all services, and answers to the name of the one it replaces. */
export function networksFor(own: Process, services: readonly Service[]): object {
  const aliases = services.filter((one) => one.name !== own.name && replaces(own, one)).map(({ name }) => name);
  const others = services.flatMap(({ given }) => Object.keys(given.networks ?? {}));
  return { ...Object.fromEntries(others.map((name) => [name, {}])), default: { aliases } };
}
