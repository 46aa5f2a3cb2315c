/** A compose file may publish a port on which nothing listens, such as that of a debugger. */
import { msOf } from '../../../core/util/nanoseconds.ts';
import { mainPortOf, type TargetNode } from '../../targets/index.ts';
import { isToolPort, listedPortsOf, openPortOf, otherPortOf } from './listeners.ts';
import type { DeployOptions } from './options.ts';
import { showWork } from './overtime.ts';

/** Of the time for the start. A server may also wait for a while before it listens. */
const patienceShare = 1 / 3;
const idleMs = 3000;

/** Returns a function that tells whether a node may count as started although this port of it is closed. */
export function watchClosedPorts(
  options: DeployOptions,
): (node: TargetNode, port: number, signal: AbortSignal) => Promise<boolean> {
  const { target, driver, lives, ends, now, healthyMs, remark } = options;
  const withoutPort = new Set<string>();
  const closedSince = new Map<string, number>();
  return async (node, port, signal) => {
    const { name, role } = node;
    if (withoutPort.has(name)) return true;
    // A service with a protocol is a server that the harness has set up.
    const isOwnService = lives.has(role) && mainPortOf(target.ports?.[role])?.protocol === undefined;
    if (!isOwnService || !ends.isBeforeLoad || !('prepare' in driver)) return false;
    if (otherPortOf(options, node, port) !== undefined) return true;
    const since = closedSince.get(name) ?? now();
    closedSince.set(name, since);
    // If it listens elsewhere, the compose file has a wrong port, and the failed start says so.
    const mayBeWorker = role !== target.clientRole && openPortOf(options, name) === undefined;
    const isLong = mayBeWorker && msOf(now() - since) > patienceShare * healthyMs;
    const isForTools = listedPortsOf(options, role).every(isToolPort);
    if (!isForTools && (!isLong || (await showWork(options, [name], idleMs, signal)))) return false;
    if (!isForTools)
      remark(
        `nothing listens on the port ${port} of ${name}, so it counts as a worker; without that port in the compose file, the run starts sooner`,
      );
    withoutPort.add(name);
    return true;
  };
}
