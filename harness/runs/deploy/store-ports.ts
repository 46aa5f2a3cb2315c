/** Lets `--prepare` reach the stores as the services do, and at their own ports of localhost, published or not. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import path from 'node:path';
import { pipeline } from 'node:stream';
import type { Callee } from '../../../core/contracts/links.ts';
import { hostNames, hostsFileOf, isInside, runTool } from '../../../drivers/index.ts';
import { portNumbers, type TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';

export type CalleeAt = (node: string, port: number) => Callee | undefined;

/** No proxy is in between, because the preparation is no part of the test. Resolves with what closes the ports. */
export async function openStorePorts(
  { target, driver, deployment, ports, runDirectory, atEnd }: DeployOptions,
  stores: readonly TargetNode[],
  calleeAt: CalleeAt,
  enter: readonly string[],
): Promise<() => void> {
  const servers: Server[] = [];
  const close = (): void => {
    for (const server of servers.splice(0)) server.close();
  };
  atEnd(close);
  const forward = async (host: string, node: string, port: number): Promise<void> => {
    const callee = calleeAt(node, port);
    if (callee === undefined) return;
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (caller: Socket) => {
      // Without namespaces, the preparation of a second lane would come here too.
      ports?.used.add(port);
      pipeline(caller, callee.dial?.().connect() ?? connect(callee), caller, () => undefined);
    });
    servers.push(server);
    // A published port has the number already, and wins.
    await once(server.listen(port, host), 'listening').catch(() => undefined);
  };
  const served = stores.flatMap(({ name, role }) =>
    Object.values(portNumbers(target.ports?.[role]) ?? {}).map((port) => ({ name, port })),
  );
  const isFenced = isInside(process.env);
  if (isFenced || ports?.areLeftOut !== true)
    for (const [port, [only, second]] of Map.groupBy(served, (one) => one.port))
      if (only !== undefined && second === undefined) await forward('127.0.0.1', only.name, port);

  // Processes have their names in the hosts file of the run already.
  if (isFenced && 'up' in driver) {
    const addresses = new Map(stores.map(({ name }, index) => [name, `127.1.0.${index + 1}`]));
    for (const { name, port } of served) await forward(addresses.get(name) as string, name, port);
    const names = hostNames(addresses, target.project?.hostsOf?.(deployment.targetOptions ?? {}));
    const file = path.resolve(runDirectory, 'data', 'hosts');
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, hostsFileOf(names) + readFileSync('/etc/hosts', 'utf8'));
    await runTool([...enter, 'mount', '--no-mtab', '--bind', file, '/etc/hosts']);
  }
  return close;
}
