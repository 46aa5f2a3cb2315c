/** Remembers what a fault that is aimed at requests has met instead, so that a proof that fails can say why. */
import type { FaultRule, RequestView } from '../core/contracts/links.ts';
import { type LinkSelector, linkNameOf } from './select-links.ts';

const namedLinksMax = 3;
const namedKindsMax = 6;

export interface Aim extends Pick<LinkSelector, 'namesKind' | 'isChatter'> {
  matches(request: RequestView): boolean;
  readonly passedOver: NonNullable<FaultRule['passedOver']>;
  /** Returns the detail of a proof: `found`, or why there was nothing to find. */
  explain(holds: boolean, found: string): string;
}

export function takeAim(links: LinkSelector): Aim {
  const missed = new Map<string, string>();
  /** What passed instead. A caller under autocommit, for example, sends no COMMIT. */
  const others = new Set<string>();
  let hasMatched = false;
  return {
    namesKind: links.namesKind,
    isChatter: links.isChatter,
    matches(request) {
      const isMatch = links.matches(request);
      const other = links.byName === true ? request.name : request.kind;
      hasMatched ||= isMatch;
      if (!isMatch && other !== undefined && others.size < namedKindsMax && links.covers(request.edge))
        others.add(other);
      return isMatch;
    },
    passedOver: (edge, spoken) => {
      if (links.covers(edge)) missed.set(linkNameOf({ edge }), spoken);
    },
    explain: (holds, found) => {
      if (holds || hasMatched) return found;
      if (missed.size === 0)
        return others.size === 0 ? found : `${found}; ${links.description} saw only ${[...others].join(', ')}`;
      const reasons = [...missed].slice(0, namedLinksMax).map(([link, spoken]) => `${link} speaks ${spoken}`);
      const more = missed.size > namedLinksMax ? `, and ${missed.size - namedLinksMax} other links` : '';
      return `could not aim: ${reasons.join(', ')}${more}`;
    },
  };
}
