/** The limits that a target promises for its retries. */
import type { z } from 'zod';
import type { RetryPromise } from '../evidence/retries.ts';
import { type FindIneffective, loosePart } from './loose-part.ts';

export interface RetriesTarget {
  /** The limits of its retries, and the seeded bug that removes them. Absent for a target that doesn't retry. */
  readonly retries?: RetryPromise & { readonly brokenBy?: string };
}

export const retriesFields = {
  retries: loosePart<RetriesTarget['retries']>({
    edge: true,
    attemptsMax: true,
    budgetShare: true,
    budgetFloorPerSecond: true,
    budgetWindowMs: true,
    timeoutMs: true,
    longestBackoffMs: true,
    onTimeMs: true,
    brokenBy: true,
  }),
} satisfies Record<keyof RetriesTarget, z.ZodType>;

export function retriesOf(target: object): RetriesTarget['retries'] {
  return (target as RetriesTarget).retries;
}

export const ineffectiveRetries: FindIneffective = (target, roles) => {
  const retries: Partial<RetryPromise> = retriesOf(target) ?? {};
  if (retries.attemptsMax === undefined) return [];
  const missing = (['edge', 'timeoutMs', 'longestBackoffMs'] as const).filter((part) => retries[part] === undefined);
  if (missing.length > 0) return [['retries.attemptsMax', `attempts can't be counted without ${missing.join(', ')}`]];
  const unknown = [retries.edge?.fromRole, retries.edge?.toRole].filter((role = '') => !roles.includes(role));
  return unknown.map((role) => [
    'retries.edge',
    role === undefined ? 'it needs fromRole and toRole' : `there is no role ${role}`,
  ]);
};
