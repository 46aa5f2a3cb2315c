/** Remembers links on which a fault can't be aimed at requests, so that a proof that fails can say why. */
import type { FaultRule } from '../core/contracts/links.ts';
import { type LinkSelector, linkNameOf } from './select-links.ts';

const namedLinksMax = 3;

export interface Aim {
  readonly passedOver: NonNullable<FaultRule['passedOver']>;
  /** Returns the detail of a proof: `found`, or why there was nothing to find. */
  explain(holds: boolean, found: string): string;
}

export function takeAim(links: LinkSelector): Aim {
  const missed = new Map<string, string>();
  return {
    passedOver: (edge, spoken) => {
      if (links.covers(edge)) missed.set(linkNameOf({ edge }), spoken);
    },
    explain: (holds, found) => {
      if (holds || missed.size === 0) return found;
      const reasons = [...missed].slice(0, namedLinksMax).map(([link, spoken]) => `${link} speaks ${spoken}`);
      const others = missed.size > namedLinksMax ? `, and ${missed.size - namedLinksMax} other links` : '';
      return `could not aim: ${reasons.join(', ')}${others}`;
    },
  };
}
