/**
 * A script that retries waits for a killed service to start again. If the harness ended it meanwhile, a slow start
 * would look like a failure of the system, and no kill of that service could clear a group.
 */
import type { Run } from '../../runs/index.ts';

type Watched = Pick<Run, 'links' | 'clock' | 'config' | 'driver' | 'openedAt'>;

/** A busy machine slows a start down more than anything else, and a back-off may try again only much later. */
const startsMax = 4;
/** A quicker start takes little of a script's patience. */
const slowFromNs = 5e9;

/**
 * Call it once the system has started. Returns whether a node that had ended is now taking long to work again. A
 * deadline that the user has stated holds in any case.
 */
export function watchSlowStarts({ links, clock, config, driver, openedAt }: Watched): () => boolean {
  const longestNs = startsMax * (clock.now() - openedAt);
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
