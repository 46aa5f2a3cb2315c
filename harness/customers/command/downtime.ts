/**
 * A script that retries waits for a killed service to start again. If the harness ended it meanwhile, a slow start
 * would look like a failure of the system, and no kill of that service could clear a group.
 */
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Run } from '../../runs/index.ts';

type Watched = Pick<Run, 'links' | 'clock' | 'config' | 'driver' | 'openedAt'>;

/** A back-off doubles its pause, so the try that gets through may come after twice the time of the start. */
const startsMax = 2;

/**
 * Call it once the system has started. Returns for how long, since a time of the clock, customers have had to wait for
 * nodes that had ended. A deadline that the user has stated holds in any case.
 */
export function watchDowntime({ links, clock, config, driver, openedAt }: Watched): (since: number) => number {
  const longestNs = startsMax * (clock.now() - openedAt);
  const called = new Set<string>();
  const outages: { readonly node: string; readonly from: number; to: number }[] = [];
  driver.onExit((node) => {
    const from = clock.now();
    if (called.has(node) && config.opDeadlineMs === undefined) outages.push({ node, from, to: from + longestNs });
  });
  links.onTraffic(({ from, to, outcome, receivedAt }) => {
    if (from !== clients || outcome !== 'completed') return;
    called.add(to);
    for (const outage of outages)
      if (outage.node === to && receivedAt > outage.from) outage.to = Math.min(outage.to, receivedAt);
  });
  return (since) =>
    outages.reduce((ms, { from, to }) => (from < since ? ms : ms + msOf(Math.min(to, clock.now()) - from)), 0);
}

/** A quicker start takes little of a script's patience. */
const slowFromNs = 5e9;

/** Call it once the system has started. Returns whether a node that had ended is now taking long to work again. */
export function watchSlowStarts({ links, clock, config, driver, openedAt }: Watched): () => boolean {
  // A busy machine slows a start down more than anything else.
  const longestNs = 2 * startsMax * (clock.now() - openedAt);
  const servers = new Set<string>();
  const endedAt = new Map<string, number>();
  if (config.opDeadlineMs === undefined) driver.onExit((node) => endedAt.set(node, clock.now()));
  links.onTraffic(({ from, to, purpose, outcome, receivedAt }) => {
    if (purpose !== 'work' || outcome !== 'completed') return;
    servers.add(to);
    // A server reads its database long before it listens.
    for (const node of servers.has(from) ? [to] : [from, to])
      if (receivedAt > (endedAt.get(node) ?? Number.POSITIVE_INFINITY)) endedAt.delete(node);
  });
  return () => endedAt.values().some((at) => clock.now() - at > slowFromNs && clock.now() - at < longestNs);
}
