/** Leads the URLs of journeys to nodes. Nothing leaves the system. */
import { hostAndPortOf } from '../../client/places.ts';
import type { ServiceAddress } from '../definition.ts';

/** The main port of a node, or a stand-in. */
export interface Entrance {
  readonly node: string;
  readonly role: string;
  /** The number under which other nodes call it, if it has one. */
  readonly port: number | undefined;
  /** Origins: past the proxies, through them, and through them from where the user's code runs. */
  readonly direct: string;
  readonly proxied: string;
  readonly shown: string;
}

const loopback = /^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])$/;

export class Routes {
  readonly addresses: ReadonlyMap<string, ServiceAddress>;
  /** By role, node and origin. */
  readonly #entrances = new Map<string, readonly Entrance[]>();
  readonly #ofClients: readonly Entrance[];

  constructor(entrances: readonly Entrance[], clientRole: string) {
    const addresses = new Map<string, ServiceAddress>();
    for (const entrance of entrances) {
      const { node, role, shown } = entrance;
      for (const name of new Set([role.toLowerCase(), node.toLowerCase(), shown]))
        this.#entrances.set(name, [...(this.#entrances.get(name) ?? []), entrance]);
      for (const name of [role, node])
        addresses.set(name, addresses.get(name) ?? { ...hostAndPortOf(shown), url: shown });
    }
    this.addresses = addresses;
    this.#ofClients = entrances.filter(({ role }) => role === clientRole);
    // A service that is told no other way calls itself so in its redirects.
    for (const host of ['localhost', '127.0.0.1'])
      this.#entrances.set(`http://${host}:${this.#ofClients[0]?.port}`, this.#ofClients);
  }

  /** Throws if it leads nowhere. */
  resolve(given: string, position: number): URL {
    const url = new URL(given, this.#ofClients[position % this.#ofClients.length]?.shown);
    if (this.originOf(url, position, 'proxied') !== undefined) return url;
    throw new Error(
      `t.fetch can't reach ${url.protocol}//${url.host}; expected a path, or the main port of ${[...this.addresses.keys()].join(', ')}`,
    );
  }

  originOf(url: URL, position: number, way: 'direct' | 'proxied'): string | undefined {
    const byName = this.#entrances.get(url.hostname)?.filter(({ port }) => ['', String(port)].includes(url.port));
    const found = this.#entrances.get(url.origin) ?? byName ?? [];
    // Published ports answer on loopback.
    return found[position % found.length]?.[way] ?? (loopback.test(url.hostname) ? url.origin : undefined);
  }
}
