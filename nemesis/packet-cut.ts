/**
 * Cuts links with packet filters inside the nodes, if the driver can set them. The alternative is to cut at the
 * proxies.
 */
import type { EdgeCut, NodeNetwork } from '../core/contracts/driver.ts';
import * as facts from '../core/evidence/facts.ts';
import type { FaultRecord } from '../core/evidence/index.ts';
import type { Partition } from './cuts.ts';
import { startRecording } from './fault-recorder.ts';
import type { NemesisContext, PlannedFault } from './nemesis.ts';
import { waitFor } from './wait.ts';

export interface PacketCut {
  readonly fault: PlannedFault;
  readonly context: NemesisContext;
  readonly signal: AbortSignal;
  readonly network: NodeNetwork;
  readonly partition: Partition;
  readonly durationMs: number;
}

/**
 * Requests that were sent before the cut may still arrive at the proxies. The cut counts as complete once no request
 * has arrived for `quietMs`, or after `settleMsMax`.
 */
const quietMs = 300;
const settleMsMax = 2_000;

export async function cutPackets({
  fault,
  context,
  signal,
  network,
  partition,
  durationMs,
}: PacketCut): Promise<FaultRecord> {
  const recorder = startRecording(fault, context);
  const edges = linksToCut(partition, context.target.nodes);
  const lostOn = new Map(edges.map(({ from, to, half }) => [`${from}->${to}`, half]));
  let through = 0;
  let lastArrivalAt = 0;
  let dropped = 0;
  let cutAt = Number.POSITIVE_INFINITY;
  let healedAt = Number.POSITIVE_INFINITY;
  const stopListening = context.plane.onTraffic((record) => {
    if (lostOn.get(`${record.from}->${record.to}`) !== 'request') return;
    lastArrivalAt = Math.max(lastArrivalAt, record.receivedAt);
    if (record.receivedAt >= cutAt && record.receivedAt < healedAt) through += 1;
  });
  try {
    const cut = await network.cut(edges);
    try {
      for (const { from, to } of edges) recorder.hit(`${from}->${to}`);
      context.note(`${partition.description}, by packet filters`);
      const filtersSetAt = context.now();
      const isQuiet = (): true | undefined =>
        context.now() - Math.max(filtersSetAt, lastArrivalAt) >= quietMs * 1e6 ? true : undefined;
      await waitFor(context, isQuiet, settleMsMax, signal);
      cutAt = context.now();
      await context.sleep(durationMs, signal).catch(() => undefined);
      healedAt = context.now();
      dropped = await cut.droppedPackets();
    } finally {
      await cut.heal();
    }
  } finally {
    stopListening();
  }
  recorder.prove(`packets across the cut were dropped: ${partition.description}`, dropped > 0, `${dropped} packets`);
  // Without a proxy on any of these links, the harness would not have seen a request, so it proves nothing here.
  if (edges.some((edge) => context.plane.watches(edge)))
    recorder.prove('no request got across the cut', through === 0, `${through} requests`);
  return recorder.close(facts.partition, { partition: partition.description, droppedPackets: dropped });
}

export function linksToCut({ cut }: Partition, nodes: readonly string[]): readonly EdgeCut[] {
  return nodes.flatMap((from) =>
    nodes.flatMap((to) => {
      const half = from === to ? undefined : cut({ from, to });
      return half === undefined ? [] : [{ from, to, half }];
    }),
  );
}
