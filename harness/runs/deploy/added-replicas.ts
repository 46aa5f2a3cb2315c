/**
 * Starts the replicas that `--scale` adds after the project's own. A service that has only ever run alone often
 * migrates at its start without a lock, and two such starts at once would fail.
 */
import type { TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';
import type { AwaitReady } from './site.ts';

type Options = Pick<DeployOptions, 'target' | 'lives' | 'plane' | 'now' | 'sleep' | 'signal' | 'healthyMs'>;
type Nodes = readonly TargetNode[];

/**
 * `start` gets each wave of nodes; there is only one if no replica is added. Added ones wait until a service depends
 * on them or all others run, because the first replica may need a later service to become ready.
 */
export async function startInWaves(
  options: Options,
  nodes: Nodes,
  awaitReady: AwaitReady,
  start: (wave: Nodes) => Promise<void>,
): Promise<void> {
  const added = options.target.project?.addedNodes ?? [];
  const [wave, held]: [TargetNode[], TargetNode[]] = [[], []];
  const flush = async (isLast: boolean): Promise<void> => {
    await start(wave.splice(0));
    if (held.length === 0) return;
    const first = nodes.filter(({ name, role }) => !added.includes(name) && held.some((one) => one.role === role));
    if (isLast) await awaitReady(first);
    // Its health check may call the dependant that comes next. If it is really broken, a later wait reports that.
    else await awaitReady(first, 'ready', options.healthyMs / 3).catch(() => options.signal.throwIfAborted());
    await untilMigrated(options, first);
    await start(held.splice(0));
  };
  for (const node of nodes) {
    if (held.some(({ role }) => options.lives.get(node.role)?.dependsOn.has(role))) await flush(false);
    (added.includes(node.name) ? held : wave).push(node);
  }
  await flush(true);
}

const quietNs = 1e9;
const slowNs = 1e8;
const pollMs = 50;

/**
 * A worker counts as ready soon after it has connected, which may be in the middle of its migrations. They are taken to
 * be over once no slow SQL statement runs and its requests only repeat, as polls do. Some never do, so the wait has a
 * limit.
 */
async function untilMigrated({ plane, now, sleep, signal, healthyMs }: Options, nodes: Nodes): Promise<void> {
  const names = new Set(nodes.map(({ name }) => name));
  const seen = new Set<string>();
  let busyAt = now();
  const limit = busyAt + (healthyMs / 3) * 1e6;
  const stop = plane.onTraffic(({ from, method, path }) => {
    const request = `${method} ${path}`;
    if (!names.has(from) || seen.has(request)) return;
    seen.add(request);
    busyAt = now();
  });
  try {
    while (now() < Math.min(busyAt + quietNs, limit)) {
      await sleep(pollMs, signal);
      for (const { edge, protocol, receivedAt } of plane.inFlight()) {
        const isSql = protocol === 'postgres' || protocol === 'mysql';
        if (isSql && names.has(edge.from) && now() - receivedAt > slowNs) busyAt = now();
      }
    }
  } finally {
    stop();
  }
}
