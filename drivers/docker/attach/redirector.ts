/**
 * NAT redirects (nftables DNAT). Leads what the user's containers send each other through proxies of the harness,
 * without a change of the containers themselves. Each container's network gets a table of rules, which ends with the
 * container's process, or when the harness removes it.
 */
import type Docker from 'dockerode';
import type { ProxyRoute } from '../../../core/contracts/driver.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { runTool } from '../../networks/tools.ts';
import { canListenOn } from '../bridge-network.ts';
import type { FilterRule } from '../packet-filter.ts';
import { processOf } from '../reach.ts';
import type { Addresses } from './filter-rules.ts';

const table = 'seamproof_links';

export interface RedirectorOptions {
  readonly containerOf: (node: string) => Docker.Container | undefined;
  /** The addresses of a node at the moment. */
  readonly addressesOf: (node: string) => Addresses | undefined;
  /** The address of this machine that each node can reach. */
  readonly hosts: ReadonlyMap<string, string>;
  /** Is called before a node's network is changed. */
  readonly beforeChange: (node: string) => void;
}

export class Redirector {
  readonly #options: RedirectorOptions;
  #routes: readonly ProxyRoute[] = [];

  constructor(options: RedirectorOptions) {
    this.#options = options;
  }

  async redirect(routes: readonly ProxyRoute[]): Promise<void> {
    this.#routes = routes;
    await this.refresh();
  }

  /** Must be called after a container was restarted: it has lost its rules, and perhaps its address. */
  async refresh(): Promise<void> {
    const { containerOf, beforeChange } = this.#options;
    await Promise.all(
      [...new Set(this.#routes.map(({ from }) => from))].map(async (node) => {
        const container = containerOf(node);
        if (container === undefined || !(await container.inspect()).State.Running) return;
        beforeChange(node);
        const rules = rulesFor(this.#redirectsOf(node));
        await runTool([...into(await processOf(container, node)), 'nft', '-f', '-'], rules, advice);
      }),
    );
  }

  /** The proxies to which this node's calls of another one go. A packet filter must name them too. */
  proxiesBetween(node: string, callee: string): readonly Pick<FilterRule, 'host' | 'port'>[] {
    const host = this.#options.hosts.get(node) ?? '';
    return this.#routes
      .filter(({ from, to }) => from === node && to === callee)
      .map(({ proxyPort }) => ({ host, port: proxyPort }));
  }

  #redirectsOf(node: string): readonly NatRedirect[] {
    const { addressesOf, hosts } = this.#options;
    const own = addressesOf(node) ?? new Map<string, never>();
    return this.#routes
      .filter(({ from }) => from === node)
      .flatMap(({ to, port, proxyPort }) =>
        [...(addressesOf(to) ?? [])]
          .flatMap(([network, addresses]) => (own.has(network) ? addresses : []))
          .filter((address) => !address.includes(':'))
          .map((address) => ({ callee: `${address} . ${port}`, proxy: `${hosts.get(node) ?? ''} . ${proxyPort}` })),
      );
  }
}

interface NatRedirect {
  /** Address and port, in the notation of `nft`. */
  readonly callee: string;
  readonly proxy: string;
}

/**
 * Connections that were open before can't be led elsewhere. They are reset, so that nodes open new ones; the callee
 * must get the reset too. The first line makes the second one work if there is no such table.
 */
function rulesFor(redirects: readonly NatRedirect[]): string {
  const removed = `table ip ${table} { }\ndelete table ip ${table}\n`;
  if (redirects.length === 0) return removed;
  return `${removed}table ip ${table} {
  map links { type ipv4_addr . inet_service : ipv4_addr . inet_service; elements = { ${redirects.map(({ callee, proxy }) => `${callee} : ${proxy}`).join(', ')} }; }
  set callees { type ipv4_addr . inet_service; elements = { ${redirects.map(({ callee }) => callee).join(', ')} }; }
  chain to { type nat hook output priority -100; dnat ip to ip daddr . tcp dport map @links; }
  chain earlier { type filter hook output priority 0; ip daddr . tcp dport @callees tcp flags & rst != rst reject with tcp reset; }
}
`;
}

/** The address of this machine that a container can reach: that of a bridge to which it is connected. */
export async function hostSeenBy(container: Docker.Container, node: string): Promise<string> {
  const { Networks } = (await container.inspect()).NetworkSettings;
  for (const { Gateway } of Object.values(Networks)) if (Gateway !== '' && (await canListenOn(Gateway))) return Gateway;
  throw new InfrastructureError(
    'deploy',
    `faults can't reach what ${node} sends: it is on no network that leads to this machine`,
    'connect it to a network of the driver `bridge`, or choose faults of the nodes themselves: pause, kill, restart, deploy, partition',
  );
}

/** Removes the rules from the network of a running container. */
export async function removeRedirects(container: Docker.Container, node: string): Promise<void> {
  await runTool([...into(await processOf(container, node)), 'nft', '-f', '-'], rulesFor([]), advice);
}

const advice = 'install nftables and util-linux';

const into = (pid: number): readonly string[] => ['nsenter', `--target=${pid}`, '--net', '--'];
