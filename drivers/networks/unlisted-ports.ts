/**
 * Catches the connections between nodes to ports that have no proxy yet. Compose needs no list of a service's ports.
 *
 * A closed port must refuse, because scripts such as `wait-for-it` rely on that, and only the callee's kernel knows
 * whether it is closed. So each SYN first goes to the callee, untracked. If nothing listens, the kernel refuses.
 * Otherwise a rule there sends the SYN back, and the harness redirects it (DNAT) to its one listener, at the address
 * `240.<callee>.<the two bytes of the port>`. Node.js can't ask for the original destination, but it can read that.
 *
 * No rule changes the bytes of a packet, which newer kernels forbid in the namespaces of ordinary users.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { ProxyRoute, UnlistedCall } from '../../core/contracts/driver.ts';
import { harnessAddress, type Wire } from './names.ts';
import { runTool } from './tools.ts';

const table = 'ip seamproof_unlisted';
const localRoute = ['local', '240.0.0.0/8', 'dev', 'lo'];
const isSyn = 'tcp flags & (syn | ack) == syn';
const backlog = 4096;

/** A SYN of the harness itself, such as a proxy's, has passed no router: its TTL is still 64. */
const calleeRules = `
table ${table} {
  chain back {
    type filter hook prerouting priority -300
    iifname eth0 ${isSyn} ip ttl != 64 socket transparent 0 dup to ${harnessAddress} device eth0 drop
  }
}`;

function harnessRules(wires: ReadonlyMap<string, Wire>, listed: readonly ProxyRoute[], port: number): string {
  const ask = [...wires].map(([node, { address, device }]) => {
    const ports = new Set(listed.flatMap((route) => (route.to === node ? [route.port] : [])));
    const isUnlisted = ports.size === 0 ? '' : `tcp dport != { ${[...ports].join(', ')} }`;
    return `ip daddr ${address} iifname != ${device} ${isSyn} ${isUnlisted} notrack`;
  });
  const redirect = [...wires.values()].map(({ address, device }, index) => {
    const local = `@th,0,32 & 0xffff | ${0xf0_00_00_00 + index * 0x1_00_00}`;
    return `ip daddr ${address} iifname ${device} ${isSyn} dnat ip to ${local} : ${port}`;
  });
  // `direct` is for a port that opens just after the callee's rule has looked. The caller then repeats its SYN.
  return `
table ${table} {
  chain ask { type filter hook prerouting priority -300; ${ask.join('; ')}; }
  chain to { type nat hook prerouting priority -99; ${redirect.join('; ')}; }
  chain direct { type filter hook forward priority 0; tcp flags & (syn | ack) == syn | ack drop; }
}`;
}

export interface UnlistedOptions {
  readonly wires: ReadonlyMap<string, Wire>;
  readonly listed: readonly ProxyRoute[];
  /** The words that start a command in the network of a node. */
  into(node: string): readonly string[];
  accept(call: UnlistedCall, caller: Socket): void;
}

/** Does this kernel have what the rules need? That of WSL 2 may lack the `socket` match. */
export function canCatchUnlisted(wires: ReadonlyMap<string, Wire>): Promise<boolean> {
  const rules = harnessRules(wires, [], 1) + calleeRules.replace('device eth0', 'device lo');
  return runTool(['nft', '--check', '-f', '-'], rules).then(
    () => true,
    () => false,
  );
}

/** Resolves with a function that undoes it. The rules of the nodes end with their networks. */
export async function catchUnlisted({ wires, listed, into, accept }: UnlistedOptions): Promise<() => Promise<void>> {
  const nodes = [...wires.keys()];
  const callers = new Map([...wires].map(([node, { address }]) => [address, node]));
  const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }, (caller) => {
    const [net, index = 0, high = 0, low = 0] = (caller.localAddress ?? '').split('.').map(Number);
    const [from, to] = [callers.get(caller.remoteAddress ?? ''), nodes[index]];
    // A caller that was reset before it was accepted has no address any more.
    if (net !== 240 || from === undefined || to === undefined) caller.destroy();
    else accept({ from, to, port: high * 256 + low }, caller);
  });
  const undo = async (): Promise<void> => {
    server.close();
    await runTool(['nft', `delete table ${table}`]).catch(() => undefined);
    await runTool(['ip', 'route', 'del', ...localRoute]).catch(() => undefined);
  };
  try {
    await once(server.listen({ host: '0.0.0.0', port: 0, backlog }), 'listening');
    await runTool(['ip', 'route', 'replace', ...localRoute]);
    await runTool(['nft', '-f', '-'], harnessRules(wires, listed, (server.address() as AddressInfo).port));
    await Promise.all(nodes.map((node) => runTool([...into(node), 'nft', '-f', '-'], calleeRules)));
    return undo;
  } catch (error) {
    await undo();
    throw error;
  }
}
