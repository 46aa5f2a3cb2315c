/**
 * Limits the bandwidth of links, and adds random delays. Each link carries a number of bytes per second each way; all
 * its requests share that, and wait in a queue. So a large message is slow, and so is a burst of small ones. (For a
 * fixed delay use `latency`.)
 */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import { chooseLinks, chosenLinkOptions } from '../choose-links.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { linkNameOf, membersToSelect } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const label = 'slowed';
/** A transfer that needs less time than this proves nothing, because any request takes that long. */
const noticeableMs = 20;
const drainMsMax = 5000;

const options = {
  ...chosenLinkOptions,
  kilobytesPerSecond: { default: 20, description: 'bandwidth of each link, each way' },
  jitterMs: { default: 40, description: 'random delay of each message, up to this many milliseconds' },
  durationMs: { default: 5000, description: 'how long the links stay slow, milliseconds' },
} as const;

export const slow: Nemesis = {
  name: 'slow',
  description: 'Limits the bandwidth of some links, and adds random delays, for a while.',
  provenBy: 'requests that took at least as long at the proxies as the transfer of their bytes needs',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  colour: '#65803a',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 2000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { kilobytesPerSecond, jitterMs, durationMs, ...choice } = readOptions(fault, options);
  if (!(kilobytesPerSecond > 0))
    throw new Error(`${fault.nemesis}: kilobytesPerSecond=${kilobytesPerSecond}; expected more than 0`);
  const recorder = startRecording(fault, context);
  const links = await chooseLinks(fault, choice, context, signal);
  const bytesPerMs = kilobytesPerSecond;
  /**
   * When each link will have transferred all it was given, by link and direction, in milliseconds since the run began.
   */
  const busyUntilMs = new Map<string, number>();
  let isActive = true;
  let heal: () => void = () => undefined;
  const healed = new Promise<void>((resolve) => {
    heal = resolve;
  });
  const transferMs = (direction: string, bytes: number): number => {
    if (!isActive) return 0;
    const nowMs = context.now() / 1e6;
    const doneMs = Math.max(nowMs, busyUntilMs.get(direction) ?? 0) + bytes / bytesPerMs;
    busyUntilMs.set(direction, doneMs);
    // Timers round down to whole milliseconds.
    return Math.ceil(doneMs - nowMs + context.random() * jitterMs) + 1;
  };
  const neededMsOf = (record: TrafficRecord): number => (record.requestBytes + record.responseBytes) / bytesPerMs;
  const completed: TrafficRecord[] = [];
  /** Requests whose callers stopped waiting for the link. */
  let givenUp = 0;
  let longestGivenUpMs = 0;
  let slowedBytes = 0;
  let bytesTooFast = 0;
  let begun = 0;
  let ended = 0;
  const stopListening = context.plane.onTraffic((record) => {
    if (!record.faults.includes(label)) return;
    ended += 1;
    if (isActive && record.outcome === 'completed') completed.push(record);
    if (record.outcome !== 'caller-closed') return;
    givenUp += 1;
    const waitedMs = Math.min(neededMsOf(record), (record.endedAt - record.receivedAt) / 1e6);
    longestGivenUpMs = Math.max(longestGivenUpMs, waitedMs);
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    decide(request) {
      if (!links.matches(request)) return undefined;
      const link = linkNameOf(request);
      recorder.hit(link);
      begun += 1;
      return { label, does: 'slow', transferMs: (way, bytes) => transferMs(`${link} ${way}`, bytes), until: healed };
    },
    decideBytes(edge, direction, bytes) {
      if (!links.matches({ edge })) return undefined;
      const link = linkNameOf({ edge });
      recorder.hit(link);
      slowedBytes += bytes;
      const passed = (afterMs: number): void => {
        if (isActive && afterMs < bytes / bytesPerMs) bytesTooFast += bytes;
      };
      return { does: 'delay', ms: transferMs(`${link} ${direction}`, bytes), until: healed, passed };
    },
  });
  try {
    await context.sleep(durationMs, signal).catch(() => undefined);
  } finally {
    isActive = false;
    removeRule();
    // Lets everything go that is still queued. After a long overload the queue would otherwise last for minutes.
    heal();
  }
  await waitFor(context, () => (ended >= begun ? true : undefined), drainMsMax, signal);
  stopListening();
  const needed = completed.map((record) => ({
    neededMs: neededMsOf(record),
    tookMs: (record.endedAt - record.receivedAt) / 1e6,
  }));
  const longestWaitMs = needed.reduce((most, { neededMs }) => Math.max(most, neededMs), longestGivenUpMs);
  const tooFast = needed.filter(({ neededMs, tookMs }) => tookMs < neededMs).length;
  // A link may carry both, and too little of one of them to show anything.
  const showBytes = slowedBytes / bytesPerMs >= noticeableMs;
  const showRequests = longestWaitMs >= noticeableMs;
  if (showBytes || (slowedBytes > 0 && !showRequests)) {
    recorder.prove(
      `bytes of other protocols on ${links.description} took as long as their transfer needs`,
      bytesTooFast === 0 && showBytes,
      `${slowedBytes} bytes`,
    );
  }
  if (showRequests || (!showBytes && (begun > 0 || slowedBytes === 0))) {
    recorder.prove(
      `requests on ${links.description} were slowed`,
      completed.length + givenUp > 0,
      `${completed.length} of ${begun} completed during the fault, and callers gave up ${givenUp}`,
    );
    recorder.prove(
      `each took at least as long as the transfer of its bytes needs, and one needed ${noticeableMs} ms or more`,
      tooFast === 0 && showRequests,
      `${tooFast} were faster; the longest transfer needed ${Math.round(longestWaitMs)} ms`,
    );
  }
  return recorder.close(facts.slow, { edges: links.description, slowedCalls: begun, kilobytesPerSecond });
}
