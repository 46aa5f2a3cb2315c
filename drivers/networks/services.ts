/**
 * What the services of a compose file expect beyond a network of their own: further names, a home and a
 * `/tmp`, every port, and published ports.
 */
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { OwnAddresses, ServicesPreparation } from '../../core/contracts/driver.ts';
import type { User } from '../ordinary-user.ts';
import { machinesFolder } from '../run-entries.ts';
import { type HostNames, hostsFileOf } from './host-names.ts';
import { listenAtIpv6 } from './loopback.ts';
import type { Wire } from './names.ts';
import { listenOutside } from './outer-ports.ts';
import { type OwnFolders, ownFolders } from './own-folders.ts';
import { runTool } from './tools.ts';
import { canCatchUnlisted, catchUnlisted } from './unlisted-ports.ts';

export interface ServicesOptions extends ServicesPreparation {
  readonly runDirectory: string;
  readonly wires: ReadonlyMap<string, Wire>;
  readonly user: User | undefined;
  /** The words that start a command in the namespaces of a node. */
  into(node: string): readonly string[];
  namesOf(node: string): HostNames;
  mayReach(socket: string): boolean;
}

export interface Services extends Required<Pick<OwnAddresses, 'redirectUnlisted' | 'publish' | 'listenBeside'>> {
  /** Is called before the nodes get their namespaces. */
  prepare(): void;
  /** Is called once they have them. */
  open(): Promise<void>;
  foldersOf(node: string): OwnFolders | undefined;
  close(): Promise<void>;
}

export function composeServices(options: ServicesOptions): Services {
  const { runDirectory, wires, directories, user, into, namesOf, mayReach } = options;
  const root = path.resolve(runDirectory, machinesFolder);
  const folders = new Map<string, OwnFolders>();
  const endings: (() => unknown)[] = [];

  return {
    prepare() {
      // A callee sends a SYN back with the address of its caller.
      for (const devices of ['all', 'default']) writeFileSync(`/proc/sys/net/ipv4/conf/${devices}/rp_filter`, '0');
    },
    async open() {
      const kept = [runDirectory, process.cwd(), ...directories].filter(existsSync).map((one) => realpathSync(one));
      for (const node of wires.keys()) {
        const hostsFile = hostsFileOf(namesOf(node));
        const directory = path.join(root, node);
        folders.set(node, ownFolders({ directory, user, hostsFile, kept, mayReach }));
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
    async listenBeside(node, ports, accept) {
      for (const server of await listenAtIpv6(into(node), ports, accept)) endings.push(() => server.close());
    },
    async close() {
      for (const end of endings.splice(0)) await end();
      // Nothing of the machine is in there: only the nodes had the mounts. What a node has made read-only stays.
      await rm(root, { recursive: true, force: true }).catch(() => undefined);
    },
  };
}
