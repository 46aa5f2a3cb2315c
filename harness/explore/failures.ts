/**
 * The failures that are tried, in their order, and the seams at which each is among the *reduced* ones. Most others end
 * like one of those: a read inside a transaction like its next write, a kill before a request like a kill after the
 * one before it.
 */
import type { Failure } from '../../nemesis/aimed/index.ts';

/** `client` and `call` are writes by HTTP, of the customer and between services. `inner`: inside a transaction. */
export type SeamKind = 'call' | 'commit' | 'publish' | 'ack' | 'delivery' | 'client' | 'turn' | 'read' | 'inner';

export interface Ends {
  /** Such as `POST /charges (api → payments)`. */
  readonly request: string;
  readonly from: string;
  readonly to: string;
}

export interface FailureKind {
  readonly name: string;
  readonly failure: Failure;
  readonly reduced: readonly SeamKind[];
  /** Where it makes sense besides. */
  readonly also: readonly SeamKind[];
  /** It hits every later attempt too, or all of the link. So one failure can use up all retries. */
  readonly lasts?: 'request' | 'link';
  /** It lasts a whole horizon, so that what expires meanwhile does. */
  readonly isLong?: true;
  inWords(ends: Ends): string;
}

/** Replicas would hide the death of one node. */
const kill = (node: 'caller' | 'callee', when: 'before' | 'after', wholeRole = false): Failure => ({
  name: 'crash-point',
  does: 'kill',
  node,
  when,
  durationMs: 0,
  wholeRole,
});
const writes = ['call', 'commit', 'publish'] as const;

export const failureKinds: readonly FailureKind[] = [
  {
    name: 'lost-response',
    failure: { name: 'lost-response' },
    reduced: [...writes, 'client', 'turn'],
    also: ['read', 'inner', 'ack', 'delivery'],
    inWords: ({ request }) => `the response to ${request} is lost`,
  },
  {
    name: 'lost-request',
    failure: { name: 'lost-request' },
    reduced: ['commit', 'publish', 'ack', 'delivery', 'read'],
    also: ['call', 'client', 'inner'],
    inWords: ({ request }) => `${request} is lost`,
  },
  {
    name: 'duplicate',
    failure: { name: 'duplicate' },
    reduced: ['call'],
    also: ['client'],
    inWords: ({ request }) => `${request} arrives twice`,
  },
  {
    name: 'error',
    failure: { name: 'error' },
    reduced: ['call'],
    also: ['commit', 'publish', 'read', 'inner'],
    inWords: ({ request }) => `${request} gets a transient error`,
  },
  {
    name: 'error-after',
    failure: { name: 'error', status: 504 },
    reduced: ['call'],
    also: [],
    inWords: ({ request }) => `${request} takes effect and gets 504`,
  },
  {
    name: 'lost-responses',
    failure: { name: 'lost-response' },
    reduced: ['call'],
    also: ['commit', 'publish'],
    lasts: 'request',
    inWords: ({ request }) => `every response to ${request} is lost for a while`,
  },
  {
    name: 'link-down',
    failure: { name: 'link-down' },
    reduced: ['call', 'publish'],
    also: ['commit', 'read'],
    lasts: 'link',
    inWords: ({ request }) => `the link is down for a while, from ${request} on`,
  },
  {
    name: 'kill-caller',
    failure: kill('caller', 'after'),
    reduced: writes,
    also: ['read', 'inner'],
    inWords: ({ request, from }) => `${from} is killed after ${request}`,
  },
  {
    name: 'kill-callee',
    failure: kill('callee', 'after'),
    reduced: ['client'],
    also: writes,
    inWords: ({ request, to }) => `${to} is killed before it answers ${request}`,
  },
  {
    name: 'kill-role',
    failure: kill('callee', 'after', true),
    reduced: ['call', 'client'],
    also: ['commit', 'publish'],
    inWords: ({ request, to }) => `all nodes of ${to} are killed before one answers ${request}`,
  },
  {
    name: 'late',
    failure: { name: 'hold' },
    reduced: ['call'],
    also: ['commit', 'publish', 'ack', 'delivery', 'client'],
    inWords: ({ request }) => `${request} arrives late`,
  },
  {
    name: 'error-429',
    failure: { name: 'error', status: 429 },
    reduced: ['call'],
    also: [],
    inWords: ({ request }) => `${request} gets 429`,
  },
  {
    name: 'closed',
    failure: { name: 'lost-response', how: 'close' },
    reduced: ['turn'],
    also: [...writes, 'client'],
    inWords: ({ request }) => `the response to ${request} is lost by an orderly close`,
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
    failure: kill('caller', 'before'),
    reduced: [],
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
  // A broker takes long to start again, so it comes last.
  {
    name: 'kill-broker',
    failure: kill('callee', 'before'),
    reduced: ['delivery'],
    also: [],
    inWords: ({ request, to }) => `${to} is killed before ${request} arrives`,
  },
];
