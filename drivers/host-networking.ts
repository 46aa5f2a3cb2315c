/** Nodes that share the network of this machine. */
import { choosePorts } from '../core/util/ports.ts';
import type { Homes } from './networking.ts';
import { type LoopbackHomes, openLoopbackHomes } from './loopback-addresses.ts';
import { becoming } from './ordinary-user.ts';

const loopback = '127.0.0.1';

/** All nodes share the network of this machine, so each port has a number of its own; or each node an address, if its target names the numbers. */
export function sharedHome({ host = loopback, basePort }: { readonly host?: string; readonly basePort?: number }): Homes {
  let own: LoopbackHomes | undefined;
  return {
    get addresses() {
      return own === undefined ? undefined : { nameOf: own.nameOf };
    },
    async open(nodes) {
      if (nodes.some(({ ports }) => ports !== undefined)) {
        own = await openLoopbackHomes(nodes);
        return own.homes;
      }
      const names = nodes.map(({ ports = {} }) => (Object.keys(ports).length === 0 ? ['main'] : Object.keys(ports)));
      const free = [...(await choosePorts(names.flat().length, basePort, host))];
      return new Map(
        nodes.map(({ name }, index) => [
          name,
          { host, ports: Object.fromEntries((names[index] ?? []).map((port) => [port, free.shift() ?? 0])) },
        ]),
      );
    },
    commandIn: (_node, argv, user) => [...(user === undefined ? [] : becoming(user)), ...argv],
    listenHost: loopback,
    close: () => Promise.resolve(),
  };
}
