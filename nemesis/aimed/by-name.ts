/** The occurrences of a request that a test names. */
import type { EdgeName, RequestView } from '../../core/contracts/links.ts';
import type { TargetProbe } from '../nemesis.ts';
import { watchEffects } from '../requests/effects.ts';
import { beginsLike, callersNamed } from '../select-links.ts';
import type { Occurrences } from './index.ts';

export interface NamedRequest extends EdgeName {
  /** How its name begins, or a pattern. Absent: whatever passes the link. */
  readonly name?: string | RegExp | undefined;
  readonly nth?: number | undefined;
  readonly times?: number | 'all' | undefined;
}

/** Throws if an end of the link doesn't exist. */
export function occurrencesOf({ from, to, name, nth = 1, times = 1 }: NamedRequest, target: TargetProbe): Occurrences {
  const [callers, callees] = [callersNamed('link: from', from, target), callersNamed('link: to', to, target)];
  const isNamed = ({ name: own = '', alias = own }: RequestView): boolean =>
    [own, alias].some((seen) => (name instanceof RegExp ? seen.search(name) !== -1 : beginsLike(seen, name ?? '')));
  // A poller's COMMIT of nothing would use up a fault that is meant for the customer's.
  const isChatter = ({ purpose, mayWrite }: Partial<RequestView>): boolean => purpose === 'idle' && mayWrite === true;
  const effects = watchEffects({ matches: isNamed, namesKind: true, isChatter });
  return {
    description: `${from}->${to} ${name ?? ''}`.trim(),
    covers: (edge) => callers.includes(edge.from) && callees.includes(edge.to),
    matches: (request, isAfter) =>
      name === undefined || (isAfter && effects.matches(request)) || (isNamed(request) && !isChatter(request)),
    counts: (request, seen) => request.protocol === 'http1' || effects.counts(request, seen),
    ...(name === undefined && { unread: 'bytes' }),
    nth,
    times: times === 'all' ? Number.POSITIVE_INFINITY : times,
  };
}
