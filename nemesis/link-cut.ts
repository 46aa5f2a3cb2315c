/**
 * Cuts links at the proxies: nothing passes, on open connections neither, and what waited arrives late. The alternative
 * is `packet-cut.ts`.
 */

import type { Direction } from '../core/contracts/links.ts';
import * as facts from '../core/evidence/facts.ts';
import type { FaultRecord } from '../core/evidence/index.ts';
import type { Partition } from './cuts.ts';
import { startRecording } from './fault-recorder.ts';
import type { NemesisContext, PlannedFault } from './nemesis.ts';

export interface ProxyCut {
  readonly fault: PlannedFault;
  readonly context: NemesisContext;
  readonly signal: AbortSignal;
  readonly partition: Partition;
  readonly oneWay: boolean;
  readonly durationMs: number;
}

const bothWays: readonly Direction[] = ['request', 'response'];

export async function cutLinks({
  fault,
  context,
  signal,
  partition,
  oneWay,
  durationMs,
}: ProxyCut): Promise<FaultRecord> {
  const recorder = startRecording(fault, context);
  const directionsOf = (edge: Parameters<Partition['cut']>[0]): readonly Direction[] => {
    const half = partition.cut(edge);
    return half === undefined ? [] : oneWay ? [half] : bothWays;
  };
  const cutAt = context.now();
  const cut = context.plane.cut(directionsOf);
  context.note(partition.description);
  let through = 0;
  const duringCut = (time: number | undefined): boolean => time !== undefined && time > cutAt;
  const stopListening = context.plane.onTraffic(({ from, to, forwardedAt, respondedAt }) => {
    const directions = directionsOf({ from, to });
    const hasCrossed =
      (directions.includes('request') && duringCut(forwardedAt)) ||
      (directions.includes('response') && duringCut(respondedAt));
    if (hasCrossed) through += 1;
  });
  let waiting = 0;
  try {
    await context.sleep(durationMs, signal).catch(() => undefined);
  } finally {
    stopListening();
    recorder.hit(...cut.links);
    waiting = cut.heal();
  }
  recorder.prove(
    `what was sent across the cut waited until it was healed: ${partition.description}`,
    waiting > 0,
    `on ${waiting} links`,
  );
  recorder.prove('no request got across the cut', through === 0, `${through} requests`);
  return recorder.close(facts.partition, { partition: partition.description, waitingLinks: waiting });
}
