/** The reads of one customer, kept so that the explorer can send them again once a trial has settled. */
import type { HttpRequest } from '../messages.ts';
import { cookiesFor, type Session } from './http.ts';

export interface KeptRead {
  /** As a step is named: `GET /orders/:id`. */
  readonly name: string;
  readonly request: HttpRequest;
  /** How many steps the customer had begun before it. */
  readonly afterSteps: number;
  /** By `t.readBack` or `--read-back`. */
  readonly isNamed?: boolean;
}

/** They ask for less than the whole response, or belong to one connection. */
const unrepeated = /^(?:if-.*|accept-encoding|connection|keep-alive|content-length|transfer-encoding)$/;

/**
 * With the cookies of this moment, so that its response depends on the system alone. With later cookies, a customer who
 * has lost a `Set-Cookie` would seem to get a stale response.
 */
export function frozen(request: HttpRequest, url: URL, session: Session): HttpRequest {
  const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => !unrepeated.test(name)));
  const cookie = [headers['cookie'], request.hasCookies && cookiesFor(session, url)].filter(Boolean).join('; ');
  return { ...request, headers: { ...headers, ...(cookie && { cookie }) }, hasCookies: false };
}
