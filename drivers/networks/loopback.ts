/**
 * Makes a node's `localhost` what it is on a developer's machine: the ports of others lead to them, and a server that
 * listens only there can be called. Packet rules do it, so a call passes its proxy like any other, and a closed port
 * still refuses.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { LocalhostRoute } from '../../core/contracts/driver.ts';
import type { ServiceHost } from '../../core/contracts/service-host.ts';
import { table } from './rules.ts';
import { runTool } from './tools.ts';

/** `into`: the words that enter the node's network. `addresses`: of nodes and stand-ins, by name. */
export async function shareLoopback(
  node: string,
  ports: NonNullable<ServiceHost['loopback']>,
  addresses: ReadonlyMap<string, string>,
  into: readonly string[],
): Promise<void> {
  const outgoing = ports
    .filter(({ to }) => to !== node && addresses.has(to))
    .map(({ host, port, to, target }) => `ip daddr ${host} tcp dport ${port} dnat to ${addresses.get(to)}:${target};`);
  const incoming = ports.filter(({ to }) => to === node).map(({ target }) => `tcp dport ${target} dnat to 127.0.0.1;`);
  const rules = `
table ip ${table} {
  chain outgoing { type nat hook output priority -100; ${outgoing.join(' ')} }
  chain source { type nat hook postrouting priority 100; oifname eth0 ip saddr 127.0.0.0/8 snat to ${addresses.get(node)}; }
  chain incoming { type nat hook prerouting priority -100; ${incoming.join(' ')} }
}
`;
  await runTool([...into, 'sh', '-ec', 'echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet; nft -f -'], rules);
}

/** Adds to the rules of `shareLoopback`. An inserted rule comes before the earlier ones. */
export async function routeLocalhost(port: number, route: LocalhostRoute, into: readonly string[]): Promise<void> {
  const action = 'proxy' in route ? `dnat to ${route.proxy.host}:${route.proxy.port}` : 'accept';
  const rules = [`outgoing ip daddr 127.0.0.1 tcp dport ${port} ${action}`];
  // Only for proxies, whose packets have passed no router. A call by the node's name must still be refused.
  if ('listensAt' in route && route.listensAt === '127.0.0.1')
    rules.push(`incoming ip ttl 64 tcp dport ${port} dnat to 127.0.0.1`);
  await runTool([...into, 'nft', '-f', '-'], rules.map((rule) => `insert rule ip ${table} ${rule}\n`).join(''));
}

const lender = `
  for (const port of process.argv.slice(1).map(Number)) {
    const server = require('node:net').createServer().on('error', () => {});
    server.listen(port, '::1', () => process.send(port, server, () => server.close()));
  }
  process.on('message', () => {});
  setImmediate(() => process.send('done'));`;
const lendWithinMs = 60_000;

/**
 * No rule leads from IPv6 to IPv4. So a process in the node's network opens these ports, and hands its sockets over.
 */
export async function listenAtIpv6(
  [program = '', ...into]: readonly string[],
  ports: readonly number[],
  accept: (caller: Socket, port: number) => void,
): Promise<readonly Server[]> {
  const child = spawn(program, [...into, process.execPath, '-e', lender, ...ports.map(String)], {
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    timeout: lendWithinMs,
  });
  const servers: Server[] = [];
  child.on('message', (port, lent) => {
    if (lent === undefined) return void child.kill();
    const options = { allowHalfOpen: true, noDelay: true, pauseOnConnect: true };
    servers.push(createServer(options, (caller) => accept(caller, Number(port))).listen(lent));
  });
  await once(child, 'exit');
  return servers;
}
