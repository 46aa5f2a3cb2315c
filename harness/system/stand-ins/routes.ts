/** Finds the handler of a request. */
import { unescape as decode } from 'node:querystring';
import { matchRoute } from '../../../core/util/match-route.ts';
import type { StandInHandler } from './definition.ts';

export interface RouteMatch<Handler = StandInHandler> {
  readonly route: string;
  readonly handler: Handler;
  readonly params: Readonly<Record<string, string>>;
}

export type Router<Handler> = (method: string, pathname: string) => RouteMatch<Handler> | undefined;

/** The most specific route wins, so that `/charges/:id` can't hide `/charges/search`. */
export function routerOf<Handler>(routes: Readonly<Record<string, Handler>>): Router<Handler> {
  const sorted = Object.entries(routes)
    .map(([route, handler]) => {
      const pattern = route.split('/').map((segment) => decode(segment));
      const rank = pattern.map((segment) => (segment === '*' ? 2 : Number(segment.startsWith(':')))).join('');
      return { route, handler, pattern, rank };
    })
    .sort((one, other) => one.rank.localeCompare(other.rank));
  const find: Router<Handler> = (method, pathname) => {
    const segments = `${method} ${pathname}`.split('/').map((segment) => decode(segment));
    for (const { route, handler, pattern } of sorted) {
      const params = matchRoute(pattern, segments);
      if (params !== undefined) return { route, handler, params };
    }
    return method === 'HEAD' ? find('GET', pathname) : undefined;
  };
  return find;
}

/** Of two that differ only in the names of their segments, the first wins. So the user's come first, and also last. */
export const withOwnRoutes = <Routes extends object>(ready: Routes, own?: Routes): Routes => ({
  ...own,
  ...ready,
  ...own,
});
