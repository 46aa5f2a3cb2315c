/** The load on each link of a run, as the proxies have counted it, and what follows from that for retries. */

/** One count for each second since the run began. It ends with its last count above 0. */
export type PerSecond = readonly number[];

/** All links from one role to another, or from `client`, or to a stand-in. Requests count when they arrive. */
export interface RoleLink {
  readonly from: string;
  readonly to: string;
  /** Without logins and other set-up. */
  readonly requests: PerSecond;
  /** Those that got no response, a 5xx or a 429, or that a storm has hit. */
  readonly failed: PerSecond;
  /** Connections that failed before their first request, and those that broke at a request. */
  readonly failedConnects: PerSecond;
  readonly broken: PerSecond;
  /** How many requests a single customer causes, if the run has learned that. */
  readonly perCustomer?: number;
  /** It begins at a stand-in, so the harness sends its requests. */
  readonly isWebhook?: true;
}

/** The content of `links.json`. In a workload of operations, each operation is a customer. */
export interface LinkLoad {
  /** Both by the time of their arrival. */
  readonly customers: { readonly arrived: PerSecond; readonly served: PerSecond };
  readonly links: readonly RoleLink[];
}

/** Whole seconds of the run, without `to`. */
export interface Seconds {
  readonly from: number;
  readonly to: number;
}

export const sumIn = (counts: PerSecond, { from, to }: Seconds): number =>
  counts.slice(from, to).reduce((sum, one) => sum + one, 0);

/** The system sends its requests, and not the harness. */
export const isInner = ({ from, isWebhook }: RoleLink): boolean => from !== 'client' && isWebhook !== true;

/** The time under load before the first fault. */
export function usualSecondsOf(
  windows: readonly { readonly name: string; readonly from: number; readonly to: number }[],
): Seconds | undefined {
  const clean = windows.find(({ name }) => name === 'clean-before');
  const seconds = clean && { from: Math.ceil(clean.from / 1e9), to: Math.floor(clean.to / 1e9) };
  return seconds && seconds.to > seconds.from ? seconds : undefined;
}

/**
 * How many requests the link would have had in this span without a fault. Polls come with time and work with customers,
 * so the larger of both counts. A command that polls or retries adds requests that aren't the system's fault.
 */
export function expectedOn(link: RoleLink, { customers, links }: LinkLoad, usual: Seconds, span: Seconds): number {
  const requests = sumIn(link.requests, usual);
  const perCustomer = Math.max(requests / Math.max(1, sumIn(customers.arrived, usual)), link.perCustomer ?? 0);
  const byTime = (requests * (span.to - span.from)) / (usual.to - usual.from);
  const outer = links.filter((one) => !isInner(one));
  const usualSteps = outer.reduce((sum, one) => sum + sumIn(one.requests, usual), 0);
  const failedSteps = outer.reduce((sum, one) => sum + sumIn(one.failed, span), 0);
  const perStep = Math.max(1, Math.min(link.perCustomer ?? perCustomer, requests / Math.max(1, usualSteps)));
  const bySteps = failedSteps * perStep + perCustomer * sumIn(customers.served, span);
  return Math.max(1, byTime, perCustomer * sumIn(customers.arrived, span), isInner(link) ? bySteps : 0);
}

/**
 * The link's requests as a multiple of the expected ones. Requests that succeed beyond those are a backlog or polls,
 * and no retries. Each broken connection is expected to try again once a second, as a pool does whatever the load is.
 */
export function amplificationOf(link: RoleLink, load: LinkLoad, usual: Seconds, span: Seconds): number {
  const expected = expectedOn(link, load, usual, span);
  const failed = sumIn(link.failed, span);
  const succeeded = Math.min(sumIn(link.requests, span) - failed, expected);
  const reconnects = sumIn(link.broken, span) * (span.to - span.from);
  return (failed + succeeded) / expected + sumIn(link.failedConnects, span) / Math.max(expected, reconnects);
}
