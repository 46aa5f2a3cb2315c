/**
 * The processes of an application expect to share `localhost`, but each has a network of its own, and often only their
 * code names a port. So the ports that they open are read from the kernel, and get proxies as they appear.
 */
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { clientCaller } from './client-links.ts';
import { listenersOf, mayBeOfServer } from './listeners.ts';
import type { DeployOptions } from './options.ts';
import type { PeersOptions } from './peers.ts';

type Options = PeersOptions & Pick<DeployOptions, 'ends' | 'sleep' | 'atEnd'>;

/** Each look scans the kernel's table of all connections, so it is rare under load. */
const pollMs = { beforeLoad: 200, underLoad: 2000 };

/** Looks for new ports until the run ends. Returns a function that looks now, or nothing if there are no siblings. */
export function watchSiblingPorts(options: Options): (() => Promise<void>) | undefined {
  const { target, driver, ends, sleep, remark, atEnd } = options;
  if ((target.project?.application?.roles.length ?? 0) < 2 || driver.addresses?.routeLocalhost === undefined)
    return undefined;
  const share = portSharer(options);
  const over = new AbortController();
  let last = Promise.resolve();
  const look = (): Promise<void> => {
    last = last.then(share);
    return last;
  };
  const poll = async (): Promise<void> => {
    for (;;) await sleep(ends.isBeforeLoad ? pollMs.beforeLoad : pollMs.underLoad, over.signal).then(look);
  };
  const polling = poll().catch((error) => {
    if (!over.signal.aborted) remark(`processes can't call each other at newly opened ports: ${messageOf(error)}`);
  });
  atEnd(() => {
    over.abort();
    return polling;
  });
  return look;
}

/**
 * A port leads to the first process that has opened it, also while that is down. Others that open it keep their own.
 */
function portSharer(options: Options): () => Promise<void> {
  const { target, driver, plane, nodes, places, ports } = options;
  const { addresses } = driver;
  const processes = nodes.filter(({ role }) => target.project?.application?.roles.includes(role));
  const planned = target.project?.hostsOf?.({}).get(processes[0]?.name ?? '')?.loopback ?? [];
  const openers = new Map<number, readonly string[]>();
  return async () => {
    for (const { name: to, role } of processes) {
      for (const { host, port } of listenersOf(options, to)) {
        const earlier = openers.get(port) ?? [];
        if (earlier.includes(to) || planned.some((one) => one.port === port)) continue;
        openers.set(port, [...earlier, to]);
        await addresses?.routeLocalhost?.(to, port, { listensAt: host });
        if (earlier.length > 0) continue;
        const linkFrom = (from: string, localAddress?: string) =>
          plane.link({ from, to }, { host: places.get(to)?.host ?? '', port, ...defined({ localAddress }) });
        for (const { name: from } of processes.filter((one) => one.role !== role)) {
          const proxy = await linkFrom(from, addresses?.calledFrom?.(from)).listen({ host: driver.listenHost(from) });
          await addresses?.routeLocalhost?.(from, port, { proxy });
        }
        // The test may call it too, unless it has a server of its own there.
        if (mayBeOfServer(port))
          await linkFrom(clientCaller)
            .listen({ port, onCaller: () => ports?.used.add(port) })
            .catch(() => undefined);
      }
    }
  };
}
