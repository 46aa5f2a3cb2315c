import type { Target } from './target.ts';

/** Defaults for targets that don't define their own API: the API of the reference pipeline. */
export interface TargetConventions {
  readonly requests: Target['requests'];
  /** By workload, for those that the reference pipeline doesn't have. */
  readonly requestsByWorkload?: Readonly<Record<string, Target['requests']>>;
  /** See `TrafficRecord.step`. */
  stepOf(path: string, idempotencyKey: string | undefined): string | undefined;
}
