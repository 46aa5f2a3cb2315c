/**
 * Moves the network of each service to a holder: a container that does nothing, and in which a relay runs. So nothing
 * listens before its rules exist, and a restart keeps rules and address.
 */
import { defined } from '../../../core/util/defined.ts';
import { type Model, mapValues, omit, type Service } from './model.ts';

export interface HolderOptions {
  /** By service. They are not in the model, since compose refuses them beside `container_name` or `scale`. */
  readonly replicas?: Readonly<Record<string, number>> | undefined;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Hosts that the harness serves: stand-ins, and those that it passes calls on to. */
  readonly outside: readonly string[];
  /** The name of the user's own project, which is part of the names of its containers. */
  readonly usualName: string;
}

export interface HeldNode {
  /** The node in whose holder it lives. `undefined`: it has no network. */
  readonly owner: string | undefined;
  readonly names: readonly string[];
  readonly published: ReadonlyMap<number, number>;
}

export const holderOf = (node: string): string => `${node}.holder`;

/** The engine passes on the names that it doesn't know to this address, where the relay refuses them. */
export const nameServer = '127.0.0.254';

const ofNetwork = ['hostname', 'domainname', 'dns_search', 'dns_opt', 'mac_address'];
const replaced = ['networks', 'dns', 'extra_hosts', 'ports', 'expose', 'links', 'container_name', 'build', 'scale'];

/** The images must have been built. Each replica becomes a service, so that faults can tell them apart. */
export function withHolders(model: Model, options: HolderOptions): { model: Model; nodes: Map<string, HeldNode> } {
  const { outside, usualName } = options;
  const replicas = new Map(Object.entries(options.replicas ?? {}));
  const nodesOf = (name: string): readonly string[] => {
    const { scale, deploy } = model.services[name] ?? {};
    const count = replicas.get(name) ?? deploy?.replicas ?? scale ?? 1;
    return count === 1 ? [name] : Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);
  };
  const first = (name: string): string => nodesOf(name)[0] ?? name;
  const ownerOf = (name: string, node: string): string | undefined => {
    const mode = model.services[name]?.network_mode;
    const other = mode?.replace(/^service:/, '');
    return other === undefined ? node : mode === 'none' ? undefined : ownerOf(other, first(other));
  };
  const links = Object.values(model.services).flatMap(({ links = [] }) => links.map((link) => link.split(':')));
  const services: Model['services'] = {};
  const nodes = new Map<string, HeldNode>();
  for (const [name, service] of Object.entries(model.services)) {
    for (const [index, node] of nodesOf(name).entries()) {
      const owner = ownerOf(name, node);
      const { container_name: container = `${usualName}-${name}-${index + 1}`, hostname, networks = {} } = service;
      const linked = links.flatMap(([to, alias]) => (to === name ? [alias] : []));
      const aliases = [name, node, container, hostname, ...linked].flatMap((alias) => alias ?? []);
      const names = [...aliases, ...Object.values(networks).flatMap((network) => network?.aliases ?? [])];
      nodes.set(node, { owner, names: [...new Set(names)], published: index === 0 ? publishedBy(service) : new Map() });
      if (owner === node) services[holderOf(node)] = holderFor(service, aliases, options);
      services[node] = {
        ...heldPart(service, nodesOf),
        network_mode: owner === undefined ? 'none' : `service:${holderOf(owner)}`,
      };
    }
  }
  for (const host of outside)
    services[holderOf(host)] = holderFor({ networks: mapValues(model.networks, () => null) }, [host], options);
  return { model: { ...model, services }, nodes };
}

function heldPart(service: Service, nodesOf: (name: string) => readonly string[]): Service {
  const { depends_on: needed = {}, deploy, sysctls = {}, volumes_from: shared = [], build } = service;
  const toFirst = (text: string): string =>
    text.replace(/^(service:)?([^:]+)/, (_, is = '', name) => is + nodesOf(name)[0]);
  const sharing = ['ipc', 'pid'].filter((key) => String(service[key]).startsWith('service:'));
  return {
    ...omit(service, [...ofNetwork, ...replaced]),
    ...Object.fromEntries(sharing.map((key) => [key, toFirst(String(service[key]))])),
    ...defined({
      deploy: deploy && omit(deploy, ['replicas']),
      pull_policy: build === undefined ? undefined : 'never',
    }),
    volumes_from: shared.map(toFirst),
    sysctls: sysctlsOf(sysctls, false),
    depends_on: Object.fromEntries(
      Object.entries(needed).flatMap(([name, condition]) => nodesOf(name).map((node) => [node, condition])),
    ),
  };
}

function holderFor(service: Service, aliases: readonly string[], { image, labels, outside }: HolderOptions): Service {
  const { networks = {}, sysctls = {}, extra_hosts: hosts = [] } = service;
  return {
    // With the search domains of the machine, each unknown name would be reported in several forms.
    dns_search: ['.'],
    ...Object.fromEntries(ofNetwork.flatMap((key) => (key in service ? [[key, service[key]]] : []))),
    image,
    labels,
    pull_policy: 'never',
    cap_drop: ['ALL'],
    cap_add: ['NET_ADMIN'],
    stop_signal: 'SIGKILL',
    sysctls: sysctlsOf(sysctls, true),
    dns: [nameServer],
    // An entry would hide the holder of a host outside.
    extra_hosts: Array.isArray(hosts)
      ? hosts.filter((entry) => !outside.includes(entry.split(/[=:]/)[0] ?? ''))
      : omit(hosts, outside),
    networks: mapValues(networks, (network) => ({
      ...omit(network ?? {}, ['ipv6_address']),
      aliases: [...new Set([...aliases, ...(network?.aliases ?? [])])],
    })),
  };
}

function sysctlsOf(sysctls: Readonly<Record<string, unknown>>, ofNet: boolean): Record<string, unknown> {
  return Object.fromEntries(Object.entries(sysctls).filter(([name]) => name.startsWith('net.') === ofNet));
}

/** Of a range of this machine's ports, the first. */
function publishedBy({ ports = [] }: Service): ReadonlyMap<number, number> {
  return new Map(
    ports
      .filter(({ protocol = 'tcp' }) => protocol === 'tcp')
      .map(({ published = '', target }) => [Number.parseInt(published, 10), target] as const)
      .filter(([published]) => published > 0),
  );
}
