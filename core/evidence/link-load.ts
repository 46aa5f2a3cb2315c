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
  /** The caller gets its work over it, by a delivery or a poll. */
  readonly bringsWork?: true;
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

export const answeredOn = ({ requests, failed }: RoleLink, span: Seconds): number =>
  sumIn(requests, span) - sumIn(failed, span);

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

export const lengthOf = ({ from, to }: Seconds): number => to - from;

/**
 * How many requests the link would have had in `span` without a fault. Polls grow with time, and work with customers or
 * their steps. The counts don't say which a link carries, so the largest estimate holds. At least 1, as it is a
 * divisor.
 */
export function expectedOn(link: RoleLink, load: LinkLoad, usual: Seconds, span: Seconds): number {
  const byTime = (sumIn(link.requests, usual) * lengthOf(span)) / lengthOf(usual);
  const byCustomers = requestsPerCustomer(link, load, usual) * sumIn(load.customers.arrived, span);
  const bySteps = isInner(link) ? expectedBySteps(link, load, usual, span) : 0;
  return Math.max(1, byTime, byCustomers, bySteps);
}

/** As measured under load, or as learned from a single customer if that is more. */
export function requestsPerCustomer(link: RoleLink, { customers }: LinkLoad, usual: Seconds): number {
  const measured = sumIn(link.requests, usual) / Math.max(1, sumIn(customers.arrived, usual));
  return Math.max(measured, link.perCustomer ?? 0);
}

/**
 * A step is a request from outside the system. A customer who tries a failing step 10 times causes its inner requests
 * 10 times, and the system is not to blame for those.
 */
function expectedBySteps(link: RoleLink, load: LinkLoad, usual: Seconds, span: Seconds): number {
  const outer = load.links.filter((one) => !isInner(one));
  const usualSteps = outer.reduce((sum, one) => sum + sumIn(one.requests, usual), 0);
  const failedSteps = outer.reduce((sum, one) => sum + sumIn(one.failed, span), 0);

  const perCustomer = requestsPerCustomer(link, load, usual);
  const measuredPerStep = sumIn(link.requests, usual) / Math.max(1, usualSteps);
  // Polls inflate the measurement, but one step can't cause more than a whole customer does.
  const perStep = Math.max(1, Math.min(measuredPerStep, link.perCustomer ?? perCustomer));
  return failedSteps * perStep + sumIn(load.customers.served, span) * perCustomer;
}

/** What a link is expected to carry at least, for reasons that the counts of one span don't show. */
export interface Allowance {
  readonly requests: number;
  readonly connects: number;
}

/** The link's load as a multiple of the expected one: 4, if all requests fail and the caller tries each 4 times. */
export function amplificationOf(
  link: RoleLink,
  load: LinkLoad,
  usual: Seconds,
  span: Seconds,
  least: Allowance = { requests: 0, connects: 0 },
): number {
  const expected = Math.max(least.requests, expectedOn(link, load, usual, span));
  const failed = sumIn(link.failed, span);
  // Successes beyond the expected ones are a backlog or polls, and no retries.
  const succeeded = Math.min(sumIn(link.requests, span) - failed, expected);
  const ofRequests = (failed + succeeded) / expected;

  // A pool may reopen each broken connection once a second, whatever the load is.
  const expectedConnects = Math.max(expected, least.connects, sumIn(link.broken, span) * lengthOf(span));
  const ofConnects = sumIn(link.failedConnects, span) / expectedConnects;
  return ofRequests + ofConnects;
}

/**
 * The failed requests of each second beyond the first tries that its customers cause. Requests often look alike, so
 * this is an estimate from the counts, as the amplification is.
 */
export function retriesOn(link: RoleLink, load: LinkLoad, usual: Seconds): PerSecond {
  return Array.from({ length: Math.max(link.failed.length, link.failedConnects.length) }, (_, from) => {
    const span = { from, to: from + 1 };
    const failed = sumIn(link.failed, span) + sumIn(link.failedConnects, span);
    return failed && Math.max(0, failed - Math.max(0, expectedOn(link, load, usual, span) - answeredOn(link, span)));
  });
}
