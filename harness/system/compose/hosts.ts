/** The names and the published ports of a service, for nodes that are processes. */
import type { PublishedPort, ServiceHost } from '../../../core/contracts/service-host.ts';
import type { GivenService } from './schema.ts';

export function hostOf({ container_name: container, hostname, networks, links, ports }: GivenService): ServiceHost {
  const inNetworks = Object.values(networks ?? {}).flatMap((network) => network?.aliases ?? []);
  return {
    ...(hostname ? { hostname } : {}),
    aliases: [container, hostname, ...inNetworks].flatMap((name) => (name ? [name] : [])),
    links: links.map((link) => {
      const [service = '', alias = service] = link.split(':');
      return { service, alias };
    }),
    published: ports.flatMap(publishedIn),
  };
}

/** None for UDP, and where the engine would choose the number: no script can know it. */
function publishedIn(text: string): readonly PublishedPort[] {
  const [, address = '', outer, first, last = first] =
    /^(?:(.*):)?([1-9]\d*)(?:-\d+)?:(\d+)(?:-(\d+))?(?:\/tcp)?$/i.exec(text) ?? [];
  if (outer === undefined) return [];
  // Other machines must not reach a run, whatever the file says.
  const host = /^127(?:\.\d+){3}$/.test(address) ? address : '127.0.0.1';
  return Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => ({
    host,
    port: Number(outer) + index,
    target: Number(first) + index,
  }));
}
