/**
 * What the services of a compose file expect beyond a network of their own: further names, a DNS server, a home and a
 * `/tmp`, every port, and published ports.
 */
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { OwnAddresses, ServicesPreparation } from '../../core/contracts/driver.ts';
import type { User } from '../ordinary-user.ts';
import { hostNames, hostsFileOf } from './host-names.ts';
import { serveNames } from './name-server.ts';
import { addressesOf, harnessAddress, type Wire } from './names.ts';
import { listenOutside } from './outer-ports.ts';
import { type OwnFolders, ownFolders } from './own-folders.ts';
import { runTool } from './tools.ts';
import { canCatchUnlisted, catchUnlisted } from './unlisted-ports.ts';

const dnsPort = 53;
const unknownNamesMax = 5;

export interface ServicesOptions extends ServicesPreparation {
  readonly runDirectory: string;
  readonly wires: ReadonlyMap<string, Wire>;
  readonly user: User | undefined;
  /** The words that start a command in the namespaces of a node. */
  into(node: string): readonly string[];
  note(text: string): void;
}

export interface Services extends Required<Pick<OwnAddresses, 'redirectUnlisted' | 'publish'>> {
  /** Is called before the nodes get their namespaces. */
  prepare(): Promise<void>;
  /** Is called once they have them. */
  open(): Promise<void>;
  foldersOf(node: string): OwnFolders | undefined;
  close(): Promise<void>;
}

export function composeServices(options: ServicesOptions): Services {
  const { runDirectory, wires, hosts, directories, user, into, note } = options;
  const root = path.resolve(runDirectory, 'machines');
  const addresses = addressesOf(wires);
  const nodeAt = new Map([...addresses].map(([node, address]) => [address, node]));
  const names = new Map([...addresses].map(([node, address]) => [address, hostNames(addresses, hosts, node)]));
  const folders = new Map<string, OwnFolders>();
  const endings: (() => unknown)[] = [];
  const unknown = new Set<string>();

  const onUnknown = (caller: string, name: string): void => {
    if (unknown.has(name) || unknown.size >= unknownNamesMax) return;
    unknown.add(name);
    note(`${nodeAt.get(caller)} can't find the host ${name}: no service has that name, and others are out of reach`);
  };

  return {
    async prepare() {
      // Nodes must see the disks that the harness mounts later, and must let go of those that it unmounts.
      await runTool(['mount', '--make-rshared', '/']);
      // A callee sends a SYN back with the address of its caller.
      for (const devices of ['all', 'default']) writeFileSync(`/proc/sys/net/ipv4/conf/${devices}/rp_filter`, '0');
    },
    async open() {
      const namesFor = (caller: string) => names.get(caller);
      endings.push((await serveNames({ host: harnessAddress, port: dnsPort, namesFor, onUnknown })).close);
      const kept = [runDirectory, process.cwd(), ...directories].filter(existsSync).map((one) => realpathSync(one));
      for (const [node, address] of addresses) {
        const hostsFile = hostsFileOf(names.get(address) ?? new Map());
        const directory = path.join(root, node);
        folders.set(node, ownFolders({ directory, user, hostsFile, nameServer: harnessAddress, kept }));
      }
      await Promise.all([...folders].map(([node, own]) => runTool([...into(node), ...own.commandToMount])));
    },
    foldersOf: (node) => folders.get(node),
    async redirectUnlisted(listed, accept) {
      if (!(await canCatchUnlisted(wires))) return false;
      endings.push(await catchUnlisted({ wires, listed, into, accept }));
      return true;
    },
    async publish(address, accept) {
      const server = await listenOutside(address, accept);
      endings.push(() => server.close());
    },
    async close() {
      for (const end of endings.splice(0)) await end();
      // Nothing of the machine is in there: only the nodes had the mounts. What a node has made read-only stays.
      await rm(root, { recursive: true, force: true }).catch(() => undefined);
    },
  };
}
