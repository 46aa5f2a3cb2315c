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
