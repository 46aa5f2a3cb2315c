/** A compose file may publish a port on which nothing listens, such as that of a debugger. */
import { msOf } from '../../../core/util/nanoseconds.ts';
import { mainPortOf, type TargetNode } from '../../system/index.ts';
import { isToolPort, listedPortsOf, openPortOf, otherPortOf } from './listeners.ts';
import type { DeployOptions } from './options.ts';
import { showWork } from './overtime.ts';

/** Of the time for the start. A server may wait for a while before it listens, or open a port for metrics first. */
const patienceShare = 1 / 3;
/** The port of a debugger is seldom opened, but Flask and n8n use such numbers too. */
const toolPatienceMs = 3000;
const idleMs = 3000;

export interface ClosedPorts {
  /** May this node count as started, although this port of it is closed? */
  mayStayClosed(node: TargetNode, port: number, signal: AbortSignal): Promise<boolean>;
  /** The nodes that have opened none of their ports. They are waited for like those that list none. */
  readonly workers: ReadonlySet<string>;
}

export function watchClosedPorts(options: DeployOptions): ClosedPorts {
  const { target, driver, lives, ends, now, healthyMs, remark } = options;
  const [workers, moved] = [new Set<string>(), new Set<string>()];
  const closedSince = new Map<string, number>();
  const mayStayClosed: ClosedPorts['mayStayClosed'] = async (node, port, signal) => {
    const { name, role } = node;
    if (workers.has(name)) return true;
    // A service with a protocol is a server that the harness has set up.
    const isOwnService = lives.has(role) && mainPortOf(target.ports?.[role])?.protocol === undefined;
    if (!isOwnService || !ends.isBeforeLoad || !('prepare' in driver)) return false;
    const since = closedSince.get(name) ?? now();
    closedSince.set(name, since);
    // Most ports open before then, and the kernel takes milliseconds to list those of a node.
    if (msOf(now() - since) <= Math.min(toolPatienceMs, patienceShare * healthyMs)) return false;
    const other = otherPortOf(options, node, port);
    if (other !== undefined && moved.has(name)) return true;
    // If it listens at a port that it doesn't list, the compose file is wrong, and the failed start says so.
    if (other === undefined && (role === target.clientRole || openPortOf(options, name) !== undefined)) return false;
    const isForTools = (other === undefined ? listedPortsOf(options, role) : [port]).every(isToolPort);
    const isLong = msOf(now() - since) > (isForTools ? toolPatienceMs : patienceShare * healthyMs);
    if (!isLong || (await showWork(options, [name], idleMs, signal))) return false;
    (other === undefined ? workers : moved).add(name);
    const outcome = other === undefined ? 'counts as a worker' : `is called at ${other}`;
    remark(
      `nothing listens on the port ${port} of ${name}, so it ${outcome}; without that port in the compose file, the run starts sooner`,
      { isAside: true },
    );
    return true;
  };
  return { mayStayClosed, workers };
}
