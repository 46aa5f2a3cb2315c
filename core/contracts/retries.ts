/** The limits that a target promises for its retries. */
import { z } from 'zod';
import type { RetryPromise } from '../evidence/retries.ts';

export interface RetriesTarget {
  /** The limits of its retries, and the seeded bug that removes them. Absent for a target that doesn't retry. */
  readonly retries?: RetryPromise & { readonly brokenBy?: string };
}

export const retriesFields = { retries: z.looseObject({}).optional() } satisfies Record<keyof RetriesTarget, z.ZodType>;

export function retriesOf(target: object): RetriesTarget['retries'] {
  return (target as RetriesTarget).retries;
}
