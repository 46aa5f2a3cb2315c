import type { Target } from './target.ts';

/** How the target performs the operations of a workload by requests. */
export function requestsFor({ requests, requestsByWorkload = {} }: Target, workload: string): Target['requests'] {
  return (Object.hasOwn(requestsByWorkload, workload) ? requestsByWorkload[workload] : undefined) ?? requests;
}
