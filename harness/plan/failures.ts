/**
 * The failures that are tried, in their order, and the seams at which each is among the *reduced* ones. Most others end
 * like one of those: a read inside a transaction like its next write, a kill before a request like a kill after the
 * one before it. A new failure is a row here.
 */

import { isRepeatable } from '../../nemesis/aimed/failures.ts';
import type { Failure } from '../../nemesis/aimed/index.ts';
import { clients } from '../../nemesis/index.ts';
import type { SeamTrait } from './seam-kinds.ts';
import type { SeenSeam } from './seams.ts';

/** How many nodes a role has. Clients and stand-ins have none. */
export type NodeCount = (role: string) => number;

export interface Ends {
  /** Such as `POST /charges (api → payments)`. */
  readonly request: string;
  readonly from: string;
  readonly to: string;
}

export interface FailureKind {
  readonly name: string;
  readonly failure: Failure | { readonly name: 'restart' | 'close-idle' | 'leak' | 'lag' | 'leave' | 'pause-leader' };
  /** It is aimed at no request of the customer who is judged. Most come before that one. */
  readonly isUnaimed?: true;
  /** It hits one customer after another, and only the next one is judged. One journey with its request is enough. */
  readonly isRepeated?: true;
  /** It is over at once, and finds most. So every write gets it before any gets another. */
  readonly isQuick?: true;
  readonly reduced: readonly SeamTrait[];
  /** Where it is reduced too, but comes after all others, because it is slow. */
  readonly reducedLast?: readonly SeamTrait[];
  /** Where it makes sense besides. */
  readonly also: readonly SeamTrait[];
  /** What it needs of a request that can be read. Absent: nothing. */
  isPossible?(seam: SeenSeam, nodesOf: NodeCount): boolean;
  /** It hits every later attempt too, or all of the link. So one failure can use up all retries. */
  readonly lasts?: 'request' | 'link';
  /** It lasts a whole horizon, so that what expires meanwhile does. */
  readonly isLong?: true;
  /** It lasts until its caller gives up, or is seen never to do so. */
  readonly endsWithRetries?: true;
  inWords(ends: Ends): string;
}

export const endsNode = ({ failure }: FailureKind): boolean => failure.name === 'crash-point';

export const pausesNode = ({ failure }: FailureKind): boolean => failure.name === 'pause-leader';

type Row = Pick<FailureKind, 'failure' | 'isPossible'>;

/** `wholeRole`: replicas would hide the death of one node. */
const kill = (
  node: 'caller' | 'callee',
  when: 'before' | 'after',
  wholeRole = false,
  does: 'kill' | 'deploy' = 'kill',
): Row => ({
  failure: { name: 'crash-point', does, node, when, durationMs: 0, wholeRole },
  isPossible: ({ from, to }, nodesOf) => nodesOf(node === 'caller' ? from : to) > (wholeRole ? 1 : 0),
});

/** Only HTTP/1 can get any status. An error for a client or a stand-in would test only the harness. */
const error = (status?: number): Row => ({
  failure: { name: 'error', ...(status !== undefined && { status }) },
  isPossible: ({ from, view }, nodesOf) =>
    nodesOf(from) > 0 &&
    (view?.protocol === 'http1' || (status === undefined && view?.offers?.includes('fail') === true)),
});

const commits = ['commit', 'quorum'] as const;
const writes = ['call', ...commits, 'publish'] as const;

/** It is at no seam of a customer. See `periodic.ts`. */
export const jobError: FailureKind = {
  name: 'job-error',
  failure: { name: 'lost-request' },
  reduced: [],
  also: [],
  inWords: ({ request }) => `${request} of a periodic job fails once`,
};

export const failureKinds: readonly FailureKind[] = [
  {
    name: 'lost-response',
    failure: { name: 'lost-response' },
    isQuick: true,
    reduced: [...writes, 'client', 'turn'],
    also: ['read', 'inner', 'ack', 'delivery'],
    inWords: ({ request }) => `the response to ${request} is lost`,
  },
  {
    name: 'lost-request',
    failure: { name: 'lost-request' },
    isQuick: true,
    // The code that handles a failed write is often not the code that handles a failed COMMIT.
    reduced: ['commit', 'inner-write', 'publish', 'ack', 'delivery', 'read'],
    also: ['call', 'client', 'inner', 'quorum'],
    inWords: ({ request }) => `${request} is lost`,
  },
  {
    name: 'duplicate',
    failure: { name: 'duplicate' },
    isQuick: true,
    reduced: ['call'],
    also: ['client'],
    // Without a key, no sender would repeat it. But providers do repeat webhooks.
    isPossible: ({ from, view }, nodesOf) =>
      view !== undefined &&
      isRepeatable(view) &&
      (view.idempotencyKey !== undefined || (from !== clients && nodesOf(from) === 0)),
    inWords: ({ request }) => `${request} arrives twice`,
  },
  {
    name: 'error',
    ...error(),
    isQuick: true,
    reduced: ['call', 'mail'],
    also: [...commits, 'publish', 'read', 'inner'],
    inWords: ({ request }) => `${request} gets a transient error`,
  },
  {
    name: 'overlapping-retry',
    failure: { name: 'hold' },
    isQuick: true,
    reduced: ['first-for-call'],
    also: [],
    inWords: ({ request, from }) => `${request} is slow, and the caller of ${from} tries again meanwhile`,
  },
  {
    name: 'leave',
    failure: { name: 'leave' },
    isQuick: true,
    // Without a payment, the state is that of the pause before this step, which a fault-free run has shown.
    reduced: ['after-payment'],
    also: ['later-step'],
    inWords: ({ request }) => `the customer leaves before ${request}`,
  },
  {
    name: 'error-after',
    ...error(504),
    reduced: ['call'],
    also: [],
    inWords: ({ request }) => `${request} takes effect and gets 504`,
  },
  {
    name: 'lost-responses',
    failure: { name: 'lost-response' },
    reduced: ['call'],
    also: [...commits, 'publish'],
    lasts: 'request',
    inWords: ({ request }) => `every response to ${request} is lost for a while`,
  },
  {
    name: 'link-down',
    failure: { name: 'link-down' },
    reduced: ['call', 'publish'],
    // The client of a quorum repeats a lost write at once, so there the loss must last. So does a broker for its
    // consumer, which may give a message up after some deliveries.
    reducedLast: ['quorum', 'for-message'],
    also: ['commit', 'read'],
    lasts: 'link',
    inWords: ({ request }) => `the link is down for a while, from ${request} on`,
  },
  {
    name: 'kill-caller',
    ...kill('caller', 'after'),
    reduced: writes,
    also: ['read', 'inner'],
    inWords: ({ request, from }) => `${from} is killed after ${request}`,
  },
  {
    name: 'kill-callee',
    ...kill('callee', 'after'),
    reduced: ['client'],
    also: writes,
    inWords: ({ request, to }) => `${to} is killed before it answers ${request}`,
  },
  {
    name: 'kill-role',
    ...kill('callee', 'after', true),
    reduced: ['call', 'client'],
    also: [...commits, 'publish'],
    inWords: ({ request, to }) => `all nodes of ${to} are killed before one answers ${request}`,
  },
  {
    name: 'late',
    failure: { name: 'hold' },
    reduced: ['call'],
    also: [...commits, 'publish', 'ack', 'delivery', 'client'],
    inWords: ({ request }) => `${request} arrives late`,
  },
  {
    name: 'error-429',
    ...error(429),
    reduced: ['call'],
    also: [],
    inWords: ({ request }) => `${request} gets 429`,
  },
  {
    name: 'closed',
    failure: { name: 'lost-response', how: 'close' },
    // Outside a transaction, drivers such as lib/pq take an orderly close for a stale connection, and send again.
    reduced: ['turn', 'autocommit'],
    also: [...writes, 'client'],
    inWords: ({ request }) => `the response to ${request} is lost by an orderly close`,
  },
  {
    name: 'deadlock',
    failure: { name: 'deadlock' },
    reduced: ['last-lock'],
    also: ['inner', 'commit'],
    isPossible: ({ view }) => view?.offers?.includes('deadlock') === true,
    inWords: ({ request }) => `${request} is the victim of a deadlock`,
  },
  {
    name: 'deploy',
    ...kill('caller', 'before', false, 'deploy'),
    reduced: ['in-work', 'after-answer'],
    also: writes,
    inWords: ({ request, from }) => `${from} gets its stop signal just before ${request}`,
  },
  {
    name: 'pause-leader',
    failure: { name: 'pause-leader' },
    reduced: ['stale-check'],
    also: ['in-job'],
    inWords: ({ request, from }) => `${from} is paused before ${request}, and replaced`,
  },
  {
    name: 'close-idle',
    failure: { name: 'close-idle' },
    isUnaimed: true,
    reduced: ['first-inner'],
    also: [],
    inWords: () => 'all idle connections are closed between two customers',
  },
  {
    name: 'leak',
    failure: { name: 'leak' },
    isUnaimed: true,
    isRepeated: true,
    reduced: ['pooled'],
    also: [],
    inWords: ({ request }) => `${request} fails for one customer after another`,
  },
  {
    name: 'lag',
    failure: { name: 'lag' },
    isUnaimed: true,
    reduced: ['first-to-role'],
    also: [],
    inWords: ({ to }) => `${to} lags behind its primary for a whole journey`,
  },
  {
    name: 'restart',
    failure: { name: 'restart' },
    isUnaimed: true,
    reduced: ['first-to-role'],
    also: [],
    inWords: ({ to }) => `${to} is restarted between two customers`,
  },
  {
    name: 'silence',
    failure: { name: 'lost-response', how: 'silence' },
    reduced: [],
    also: writes,
    inWords: ({ request }) => `the response to ${request} never comes`,
  },
  {
    name: 'kill-before',
    ...kill('caller', 'before'),
    reduced: ['after-answer'],
    also: [...writes, 'ack', 'delivery'],
    inWords: ({ request, from }) => `${from} is killed before ${request}`,
  },
  {
    name: 'outage',
    failure: { name: 'lost-response' },
    reduced: [],
    also: ['call', 'publish'],
    lasts: 'request',
    isLong: true,
    inWords: ({ request }) => `every response to ${request} is lost for a whole horizon`,
  },
  {
    name: 'link-silent',
    failure: { name: 'lost-request', how: 'silence' },
    reduced: [],
    also: ['first-to-role', 'publish', 'delivery', 'ack'],
    lasts: 'link',
    isLong: true,
    inWords: ({ request }) => `the link is silent for a whole horizon, heartbeats included, from ${request} on`,
  },
  // A broker takes long to start again, so it comes last.
  {
    name: 'kill-broker',
    ...kill('callee', 'before'),
    reduced: ['delivery'],
    also: [],
    inWords: ({ request, to }) => `${to} is killed before ${request} arrives`,
  },
  jobError,
];

/** A provider repeats its webhooks for days, so only the calls of a service are worth it. */
const everyTry = {
  reduced: ['call', 'publish'],
  also: [],
  lasts: 'request',
  isLong: true,
  endsWithRetries: true,
  isPossible: ({ from, isPoll }, nodesOf) => nodesOf(from) > 0 && !isPoll,
} as const satisfies Partial<FailureKind>;

/** Those of `harness test --nemesis all`. Any SDK repairs one failure, so the bugs are behind its last retry. */
export const everyTryKinds: readonly FailureKind[] = [
  {
    name: 'lost-responses',
    failure: { name: 'lost-response' },
    ...everyTry,
    inWords: ({ request }) => `the response to every try of ${request} is lost`,
  },
  {
    name: 'lost-requests',
    failure: { name: 'lost-request' },
    ...everyTry,
    // Only at the writes of jobs. See `everyTryTrialsAt`.
    also: ['commit'],
    inWords: ({ request }) => `every try of ${request} is lost`,
  },
];

/** What a storm does to the tries of one customer. A caller may undo its work after a 503, and not after a reset. */
export function stormKindAt({ view }: SeenSeam, isStall: boolean): FailureKind {
  if (isStall)
    return {
      name: 'silence',
      failure: { name: 'lost-response', how: 'silence' },
      ...everyTry,
      inWords: ({ request }) => `no try of ${request} gets a response`,
    };
  const failure =
    view?.protocol === 'http1' ? ({ name: 'error', status: 503 } as const) : ({ name: 'lost-request' } as const);
  return { name: 'error', failure, ...everyTry, inWords: ({ request }) => `every try of ${request} fails` };
}
