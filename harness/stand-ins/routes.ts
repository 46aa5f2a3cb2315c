/** Finds the handler of a request. */
import { unescape as decode } from 'node:querystring';
import type { StandIn, StandInHandler } from './definition.ts';

export interface RouteMatch {
  readonly route: string;
  readonly handler: StandInHandler;
  readonly params: Readonly<Record<string, string>>;
}

export type Router = (method: string, pathname: string) => RouteMatch | undefined;

/** The most specific route wins, so that `/charges/:id` can't hide `/charges/search`. */
export function routerOf(routes: StandIn['routes']): Router {
  const sorted = Object.entries(routes)
    .map(([route, handler]) => {
      const pattern = route.split('/').map((segment) => decode(segment));
      const rank = pattern.map((segment) => (segment === '*' ? 2 : Number(segment.startsWith(':')))).join('');
      return { route, handler, pattern, rank };
    })
    .sort((one, other) => one.rank.localeCompare(other.rank));
  const find: Router = (method, pathname) => {
    const segments = `${method} ${pathname}`.split('/').map((segment) => decode(segment));
    for (const { route, handler, pattern } of sorted) {
      const params = match(pattern, segments);
      if (params !== undefined) return { route, handler, params };
    }
    return method === 'HEAD' ? find('GET', pathname) : undefined;
  };
  return find;
}

export function match(pattern: readonly string[], segments: readonly string[]): RouteMatch['params'] | undefined {
  const params: Record<string, string> = {};
  for (const [at, wanted] of pattern.entries()) {
    const segment = segments[at];
    if (segment === undefined) return undefined;
    if (wanted === '*') return params;
    if (wanted.startsWith(':') && segment !== '') params[wanted.slice(1)] = segment;
    else if (wanted !== segment) return undefined;
  }
  return pattern.length === segments.length ? params : undefined;
}
