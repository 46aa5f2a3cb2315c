/** The facts that faults record about themselves. Faults of a single domain are defined in that domain's file. */
import { z } from 'zod';
import { type FaultOf, faultKind } from './faults.ts';

const nodes = z.array(z.string());
const count = z.number();
const ms = z.number();
const outage = z.object({ nodes, downMs: ms });

export const pause = faultKind('pause', z.object({ nodes, durationMs: ms }));
export const kill = faultKind('kill', outage);
export const restart = faultKind('restart', outage);
export const deploy = faultKind('deploy', z.object({ nodes }));
/** Idempotency keys of the effects whose responses were lost. */
export const lostResponse = faultKind(
  'lost-response',
  z.object({
    keys: z.array(z.string()),
    /** What it was aimed at, if that was a certain kind of request, but not effects: `COMMIT`. */
    otherKind: z.string().exactOptional(),
  }),
);
export const lostRequest = faultKind('lost-request', z.object({ edges: z.string(), lostCalls: count }));
export const redelivery = faultKind('redelivery', z.object({ edges: z.string(), lostAcks: count, redelivered: count }));
/** `request` is its name and its link. */
export const crashPoint = faultKind(
  'crash-point',
  z.object({ nodes, does: z.string(), when: z.string(), request: z.string(), durationMs: ms }),
);
export const duplicate = faultKind(
  'duplicate',
  z.object({
    mutate: z.boolean(),
    /** What it was aimed at, if the target doesn't say which requests are effects: `POST`. */
    otherKind: z.string().exactOptional(),
    keys: z.array(z.string()),
    /** Status → how many of the second deliveries got a response with it. */
    answers: z.record(z.string(), count),
  }),
);
/** The failure at a request. The other fault of a pair is recorded under its own nemesis. */
export const randomPair = faultKind(
  'random-pair',
  z.object({ failure: z.string(), from: z.string(), to: z.string(), request: z.string(), hits: count }),
);
export const errorBurst = faultKind('error-burst', z.object({ status: z.string(), failedCalls: count }));
export const latency = faultKind('latency', z.object({ edges: z.string(), delayedCalls: count }));
export const slow = faultKind(
  'slow',
  z.object({ edges: z.string(), slowedCalls: count, kilobytesPerSecond: z.number() }),
);
/** Proxies count calls, packet filters count packets. */
export const partition = faultKind(
  'partition',
  z.union([
    z.object({ partition: z.string(), lostCalls: count }),
    z.object({ partition: z.string(), waitingLinks: count }),
    z.object({ partition: z.string(), droppedPackets: count }),
  ]),
);
export const lostConnection = faultKind(
  'lost-connection',
  z.object({
    edges: z.string(),
    direction: z.enum(['request', 'response']),
    afterBytes: count,
    oneWay: z.boolean(),
    brokenConnections: count,
  }),
);
export const packetLoss = faultKind(
  'packet-loss',
  z.object({ nodes, durationMs: ms, share: z.number(), droppedPackets: count }),
);
export const upgrade = faultKind('upgrade', z.object({ nodes, version: z.string() }));
export const membership = faultKind('membership', z.object({ nodes, awayMs: ms }));
export const clockSkew = faultKind(
  'clock-skew',
  z.object({ nodes, durationMs: ms, offsetMs: ms, wallRate: z.number(), monotonicRate: z.number() }),
);
export const diskFull = faultKind('disk-full', z.object({ nodes, durationMs: ms, refusedWrites: count }));
export const diskSlow = faultKind('disk-slow', z.object({ nodes, durationMs: ms, syncMs: ms, writes: count }));
export const loseUnsyncedWrites = faultKind(
  'lose-unsynced-writes',
  z.object({ nodes, downMs: ms, droppedBytes: z.record(z.string(), count) }),
);

export const generalFaults = [
  pause,
  kill,
  restart,
  deploy,
  lostResponse,
  lostRequest,
  redelivery,
  crashPoint,
  duplicate,
  errorBurst,
  latency,
  slow,
  partition,
  lostConnection,
  packetLoss,
  upgrade,
  membership,
  clockSkew,
  diskFull,
  diskSlow,
  loseUnsyncedWrites,
  randomPair,
] as const;

/** `switch (fault.nemesis)` narrows `fault.facts`. */
export type GeneralFault = FaultOf<(typeof generalFaults)[number]>;
