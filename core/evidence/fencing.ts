/** Leaders with fencing tokens: what replicas hold, and how they refuse a token that is too low. */
import { z } from 'zod';
import { faultKind } from './faults.ts';
import type { EvidencePart } from './part.ts';

/**
 * How a replica says that it refused a write because it holds a higher fencing token. Any other answer may mean
 * anything: an error of the caller's, an overload, a conflict.
 */
export interface FenceRefusal {
  /** A 4xx: anything else may have been carried out. */
  readonly status: number;
  /** The `type` of the problem document in the answer, without its prefix. Absent: the status alone says it. */
  readonly problem?: string;
  /**
   * The replica also logs each refusal as the event `fence.rejected` with `scope`, `key` and `token`. A refusal without
   * that line doesn't count.
   */
  readonly logged: boolean;
}

/** What the reference pipeline answers. */
export const referenceRefusal: FenceRefusal = { status: 412, problem: 'fenced', logged: true };

/** One register as one replica holds it. */
export interface ReplicaCell {
  readonly replica: string;
  readonly key: string;
  /**
   * Totally ordered version, compare with `compareVersions`: fencing token, counter, proposer. The proposer is a node's
   * name, with `~` and whatever makes the attempt unique behind it.
   */
  readonly version: readonly [token: number, counter: number, proposer: string] | null;
  readonly value: unknown;
}

/** `< 0` when `a` is older than `b`. `null` is older than everything. */
export function compareVersions(a: ReplicaCell['version'], b: ReplicaCell['version']): number {
  if (a === null || b === null) return (a === null ? 0 : 1) - (b === null ? 0 : 1);
  if (a[0] !== b[0]) return a[0] - b[0];
  if (a[1] !== b[1]) return a[1] - b[1];
  return a[2] < b[2] ? -1 : a[2] > b[2] ? 1 : 0;
}

/** The part of `ledger.json` that the fencing domain reads. */
export interface FencingLedger {
  /** What each replica holds for the keys that matter to fencing (keys of stale writes, keys the successor wrote). */
  readonly cells: readonly ReplicaCell[];
  /** Size of a prepare quorum, for reads through every R replicas. Absent: a majority, the smallest that is safe. */
  readonly readQuorum?: number;
}

const version = z.tuple([z.number(), z.number(), z.string()]);

const ledger = z.object({
  cells: z
    .array(
      z.object({ replica: z.string(), key: z.string(), version: version.nullable().default(null), value: z.unknown() }),
    )
    .default([]),
  readQuorum: z.number().exactOptional(),
}) satisfies z.ZodType<FencingLedger>;

const refusal = z.object({
  status: z.number(),
  problem: z.string().exactOptional(),
  logged: z.boolean().default(false),
}) satisfies z.ZodType<FenceRefusal>;

export const fencingPart: EvidencePart<{
  readonly ledger?: FencingLedger | undefined;
  readonly target: { readonly fenceRefusal: FenceRefusal };
}> = {
  name: 'fencing',
  schema: z.object({
    ledger: ledger.optional(),
    target: z.object({ fenceRefusal: refusal.default(referenceRefusal) }).default({ fenceRefusal: referenceRefusal }),
  }),
};

/**
 * A leader that was paused past its lease, with its writes held until a successor led. Times are nanoseconds since the
 * run began.
 */
export const pauseLeader = faultKind(
  'pause-leader',
  z.object({
    scope: z.string().default(''),
    oldLeader: z.string(),
    oldToken: z.number(),
    /** The successor. Absent when there was none. */
    newLeader: z.string().optional(),
    newToken: z.number().optional(),
    pausedAt: z.number().optional(),
    successorAt: z.number().optional(),
    resumedAt: z.number().optional(),
    releasedAt: z.number().optional(),
    /** Objects whose writes were held. The lease is not among them. */
    heldKeys: z.array(z.string()).default([]),
  }),
);
