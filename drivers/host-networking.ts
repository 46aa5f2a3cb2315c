/** Nodes that share the network of this machine. */
import { choosePorts } from '../core/util/ports.ts';
import { type LoopbackAddresses, openLoopbackAddresses } from './loopback-addresses.ts';
import type { Networking } from './networking.ts';
import { becoming } from './ordinary-user.ts';

const loopback = '127.0.0.1';

/**
 * All nodes share the network of this machine, so each port has a number of its own; or each node an address, if its
 * target names the numbers.
 */
export function hostNetworking({
  host = loopback,
  basePort,
}: {
  readonly host?: string;
  readonly basePort?: number;
}): Networking {
  let own: LoopbackAddresses | undefined;
  return {
    get addresses() {
      return own === undefined ? undefined : { nameOf: own.nameOf };
    },
    async open(nodes, around) {
      if (nodes.some(({ ports }) => ports !== undefined)) {
        around?.remark?.(
          "nodes have no networks of their own, so they can reach this machine's servers and Unix sockets",
        );
        own = await openLoopbackAddresses(nodes);
        return own.bindings;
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
