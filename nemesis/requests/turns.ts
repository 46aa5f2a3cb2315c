/**
 * Loses responses on links where no request can be found. A turn is bytes of the caller, then bytes of the callee. The
 * seed picks which: a fixed rhythm could meet the same turn of each operation, or only those of each new handshake.
 */
import type { EdgeName, Loss } from '../../core/contracts/links.ts';
import type { NemesisContext } from '../nemesis.ts';
import { linkNameOf } from '../select-links.ts';
import type { Losses } from './losses.ts';

/** At most so many turns of a link pass between two that are lost. */
const gapMax = 8;

export interface Turns {
  decide(edge: EdgeName): Loss | undefined;
  /** The link of each lost turn. */
  readonly lost: readonly string[];
}

export function loseTurns(count: number, losses: Losses, context: Pick<NemesisContext, 'random'>): Turns {
  const lost: string[] = [];
  const toPass = new Map<string, number>();
  const gap = (): number => Math.floor(context.random() * gapMax);
  return {
    lost,
    decide(edge) {
      if (lost.length >= count) return undefined;
      const link = linkNameOf({ edge });
      const left = toPass.get(link) ?? gap();
      toPass.set(link, left === 0 ? gap() : left - 1);
      if (left > 0) return undefined;
      lost.push(link);
      return losses.next();
    },
  };
}
