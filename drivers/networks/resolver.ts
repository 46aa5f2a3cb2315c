/** Lets the nodes of a run find each other and the stand-ins by name, and refuses every other name at once. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Preparation } from '../../core/contracts/driver.ts';
import { type HostNames, hostNames, hostsFileOf } from './host-names.ts';
import { serveNames } from './name-server.ts';
import { addressesOf, harnessAddress, standInAddresses, type Wire } from './names.ts';
import { runTool } from './tools.ts';

export interface Resolver {
  /** The names that a node knows; without one, those that all know. */
  namesOf(node?: string): HostNames;
  /** Is called before the nodes get their namespaces. */
  mount(): Promise<void>;
  /** Is called once they have their wires. */
  serve(): Promise<void>;
  close(): Promise<void>;
}

export function createResolver(
  runDirectory: string,
  wires: ReadonlyMap<string, Wire>,
  { services, outside }: Pick<Preparation, 'services' | 'outside'>,
): Resolver {
  const addresses = new Map([...addressesOf(wires), ...standInAddresses(outside?.standIns ?? [])]);
  const namesOf = (node?: string): HostNames => hostNames(addresses, services?.hosts, node);
  const callers = new Map([...wires].map(([node, { address }]) => [address, { node, names: namesOf(node) }]));
  const endings: (() => unknown)[] = [];
  return {
    namesOf,
    // Only this run sees these files: they are laid over the real ones in its own namespace.
    async mount() {
      mkdirSync(runDirectory, { recursive: true });
      const texts = { hosts: hostsFileOf(namesOf()), 'resolv.conf': `nameserver ${harnessAddress}\n` };
      for (const [name, text] of Object.entries(texts)) {
        const [file, real] = [path.join(runDirectory, name), `/etc/${name}`];
        if (!existsSync(real)) continue;
        writeFileSync(file, text);
        await runTool(['mount', '--bind', file, real]);
        endings.push(
          () => runTool(['umount', real]).catch(() => undefined),
          () => rmSync(file, { force: true }),
        );
      }
    },
    async serve() {
      const { close } = await serveNames({
        host: harnessAddress,
        namesFor: (address) => callers.get(address)?.names,
        onUnknown(address, name) {
          const caller = callers.get(address);
          if (caller !== undefined) outside?.onUnknownName(caller.node, name);
        },
      });
      endings.push(close);
    },
    async close() {
      for (const end of endings.splice(0)) await end();
    },
  };
}
