/** Properties of a target whose leader writes with fencing tokens. */
import { z } from 'zod';
import type { FenceRefusal } from '../evidence/fencing.ts';
import type { Addresses } from './addresses.ts';
import { loosePart } from './loose-part.ts';

export interface FencingTarget {
  /** Fencing scope of the leader's writes. */
  readonly leaderScope?: string;
  /** Key of the leader's lease, in the form that `classify` returns. */
  readonly leaseKey?: string;
  /**
   * How a replica refuses a write with an old token. Absent: like the reference, with status 412, the problem `fenced`,
   * and a log line.
   */
  readonly fenceRefusal?: FenceRefusal;
  /** The highest token that each replica has stored for `leaderScope`. Replicas that don't respond are left out. */
  replicaTokens?(addresses: Addresses, signal: AbortSignal): Promise<ReadonlyMap<string, number>>;
}

const text = z.string().min(1).optional();

export const fencingFields = {
  leaderScope: text,
  leaseKey: text,
  fenceRefusal: loosePart<FenceRefusal>({ status: true, problem: true, logged: true }),
  replicaTokens: z.custom((value) => typeof value === 'function', 'expected a function').optional(),
} satisfies Record<keyof FencingTarget, z.ZodType>;

export function fencingOf(target: object): FencingTarget {
  return target;
}
