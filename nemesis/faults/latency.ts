/**
 * Delays requests, responses or both on some links. The proxies do that with every driver, because `tc netem` can't be
 * aimed at a request, and many kernels lack it.
 */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import { chooseLinks, chosenLinkOptions } from '../choose-links.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { linkNameOf, membersToSelect } from '../select-links.ts';
import { waitFor } from '../wait.ts';

const label = 'delayed';
/**
 * Delay of requests if the options give no delay at all. One change of a register sends several requests, so it takes
 * several times as long.
 */
const defaultRequestMs = 100;
/** Time for the receiver to respond, in addition to the delays. */
const responseTimeMs = 2000;

const options = {
  ...chosenLinkOptions,
  requestMs: {
    default: 0,
    description: `delay before a request is forwarded, milliseconds; ${defaultRequestMs} if no delay is given at all`,
  },
  responseMs: { default: 0, description: 'delay before a response is returned, milliseconds' },
  jitterMs: { default: 0, description: 'random addition to each delay, up to this many milliseconds' },
  count: { default: 0, description: 'only the first so many requests are delayed; all if 0' },
  durationMs: { default: 4000, description: 'how long the links stay slow, milliseconds' },
} as const;

export const latency: Nemesis = {
  name: 'latency',
  description: 'Delays requests, responses or both on some links for a while.',
  provenBy: 'the time that delayed requests took at the proxies, even if their callers gave up earlier',
  options,
  actsOnCalls: () => true,
  requires: membersToSelect,
  colour: '#a16207',
  // A request that arrives at the very end is still delayed in full.
  typicalDurationMs: (_target, given) =>
    millisecondsOf(given, 'durationMs', options.durationMs) +
    millisecondsOf(given, 'requestMs', options.requestMs) +
    millisecondsOf(given, 'responseMs', options.responseMs) +
    1000,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { requestMs: givenRequestMs, responseMs, jitterMs, count, durationMs, ...choice } = readOptions(fault, options);
  const requestMs = givenRequestMs + responseMs + jitterMs === 0 ? defaultRequestMs : givenRequestMs;
  const recorder = startRecording(fault, context);
  const links = await chooseLinks(fault, choice, context, signal);
  let heal: () => void = () => undefined;
  const healed = new Promise<void>((resolve) => {
    heal = resolve;
  });
  const jitter = (): number => context.random() * jitterMs;
  let delayedRequests = 0;
  let delayedBytes = 0;
  let slowestBytesMs = 0;
  const ended: TrafficRecord[] = [];
  const stopListening = context.plane.onTraffic((record) => {
    if (record.faults.includes(label) && (record.respondedAt !== undefined || record.outcome === 'completed'))
      ended.push(record);
  });
  const removeRule = context.plane.addRule({
    id: fault.id,
    decide(request) {
      if (!links.matches(request) || (count > 0 && (delayedRequests >= count || links.isChatter(request))))
        return undefined;
      recorder.hit(linkNameOf(request));
      delayedRequests += 1;
      return {
        label,
        does: 'delay',
        requestMs: requestMs + jitter(),
        responseMs: responseMs + jitter(),
        until: healed,
      };
    },
    decideBytes(edge, direction, bytes) {
      // Requests can't be counted there.
      if (!links.matches({ edge }) || count > 0) return undefined;
      recorder.hit(linkNameOf({ edge }));
      delayedBytes += bytes;
      const ms = (direction === 'request' ? requestMs : responseMs) + jitter();
      const passed = (afterMs: number): void => {
        slowestBytesMs = Math.max(slowestBytesMs, afterMs);
      };
      return { does: 'delay', ms, until: healed, passed };
    },
  });
  // With many requests, at least one has a random delay of a quarter of the jitter or more.
  const wantedMs = requestMs + responseMs + jitterMs / 4;
  /** A message without a response waits on one way only. */
  const isDelayed = ({ respondedAt, purpose, receivedAt, endedAt }: TrafficRecord): boolean => {
    const neededMs = wantedMs - (respondedAt !== undefined ? 0 : purpose === 'delivery' ? requestMs : responseMs);
    return neededMs > 0 && endedAt - receivedAt >= neededMs * 1e6;
  };
  const slowestMs = (): number =>
    ended.reduce((most, { receivedAt, endedAt }) => Math.max(most, endedAt - receivedAt), 0) / 1e6;
  try {
    await context.sleep(durationMs, signal).catch(() => undefined);
    removeRule();
    // If callers give up before the delay is over, the proxy still finishes the request. Its record then proves the
    // delay.
    const longestMs = requestMs + responseMs + 2 * jitterMs + responseTimeMs;
    await waitFor(
      context,
      () => (delayedRequests === 0 || ended.some(isDelayed) ? true : undefined),
      longestMs,
      signal,
    );
  } finally {
    removeRule();
    // Lets requests go that are still delayed. Otherwise they would arrive after the fault, in a window that counts as
    // clean.
    heal();
    stopListening();
  }
  // A link may carry both, and few of one of them.
  const areBytesDelayed = delayedBytes > 0 && slowestBytesMs >= Math.max(requestMs, responseMs);
  const areRequestsDelayed = ended.some(isDelayed);
  if (areBytesDelayed || (delayedBytes > 0 && !areRequestsDelayed)) {
    recorder.prove(
      `bytes of other protocols on ${links.description} were delayed`,
      areBytesDelayed,
      `${delayedBytes} bytes; the slowest waited ${Math.round(slowestBytesMs)} ms`,
    );
  }
  if (areRequestsDelayed || (!areBytesDelayed && (delayedRequests > 0 || delayedBytes === 0))) {
    recorder.prove(`requests on ${links.description} were delayed`, delayedRequests > 0, `${delayedRequests} requests`);
    recorder.prove(
      slowestMs() < wantedMs && areRequestsDelayed
        ? 'a message without a response took as long as its way was delayed'
        : `a delayed request took at least ${wantedMs} ms`,
      areRequestsDelayed,
      `the slowest took ${Math.round(slowestMs())} ms`,
    );
  }
  return recorder.close(facts.latency, { edges: links.description, delayedCalls: delayedRequests });
}
