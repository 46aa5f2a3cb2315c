/** Where clients reach nodes. */
import type { NodePlace } from './definition.ts';
import type { Endpoint } from './types.ts';

export function hostAndPortOf(url: string): { readonly host: string; readonly port: number } {
  const { hostname, port, protocol } = new URL(url);
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: port === '' ? (protocol === 'https:' ? 443 : 80) : Number(port),
  };
}

/** `addresses`: URLs that lead to the nodes directly. `endpoints`: those that clients call, through proxies. */
export function placesOf(
  nodes: readonly { readonly name: string; readonly role: string }[],
  addresses: ReadonlyMap<string, string>,
  endpoints: readonly Endpoint[],
): readonly NodePlace[] {
  return nodes.flatMap(({ name, role }) => {
    const direct = addresses.get(name);
    if (direct === undefined) return [];
    const url = endpoints.find(({ node }) => node === name)?.url ?? direct;
    return [{ node: name, role, ...hostAndPortOf(url), address: new URL(direct).host }];
  });
}

/**
 * The proxy for each `host:port` under which clients may hear of a node. A name without a port is one that only nodes
 * can look up, and gives its address.
 */
export type Redirects = ReadonlyMap<string, { readonly host: string; readonly port: number }>;

/** `hostOf`: the host under which its peers know a node, if nodes have addresses of their own. */
export function redirectsOf(
  addresses: ReadonlyMap<string, string>,
  endpoints: readonly Endpoint[],
  hostOf: (node: string) => string | undefined,
): Redirects {
  return new Map(
    endpoints.flatMap(({ node, url }) => {
      const direct = addresses.get(node);
      if (direct === undefined) return [];
      const { host, port } = hostAndPortOf(direct);
      const names = [host, hostOf(node) ?? host, ...(host === '127.0.0.1' ? ['localhost'] : [])];
      return names.map((name) => [`${name.toLowerCase()}:${port}`, hostAndPortOf(url)] as const);
    }),
  );
}
