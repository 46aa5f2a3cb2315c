/**
 * How long a callee must fail. Three layers that each retry with a back-off need minutes to show their product, and a
 * short storm fits into the innermost one. So it goes on while its first customers wait, and their tries add up.
 */
import type { FaultPlane } from '../../core/contracts/links.ts';
import {
  amplificationOf,
  expectedOn,
  isInner,
  type LinkLoad,
  lengthOf,
  type Seconds,
} from '../../core/evidence/link-load.ts';
import type { StormFacts } from '../../core/evidence/storm.ts';
import { clients } from '../select-links.ts';

const usualSeconds = 8;
const longestSeconds = 60;
const latestSeconds = 4;
/** A back-off that doubles its pause adds one try each time that the storm has become twice as long. */
const growthLeast = 0.4;

export interface FirstCustomers {
  /** One of their requests has no response. Its client may have left, while the service still retries. */
  readonly areUnanswered: boolean;
  stop(): void;
}

/** Those whose requests arrive before `untilNs`. */
export function watchFirstCustomers(plane: FaultPlane, untilNs: number): FirstCustomers {
  const unanswered = new Set<number>();
  const removeRule = plane.addRule({
    id: 'first customers',
    decide: ({ edge, purpose, receivedAt }) =>
      void (edge.from === clients && purpose === 'work' && receivedAt < untilNs && unanswered.add(receivedAt)),
  });
  const stopListening = plane.onTraffic(
    ({ outcome, receivedAt }) => void (outcome !== 'caller-closed' && unanswered.delete(receivedAt)),
  );
  return {
    get areUnanswered() {
      return unanswered.size > 0;
    },
    stop() {
      removeRule();
      stopListening();
    },
  };
}

/** Is the load on the callee still growing, and not yet clearly beyond its limit? */
export function isStillGrowing(
  {
    callee,
    usual,
    failing,
    oneLayerMax,
  }: Pick<StormFacts, 'callee' | 'usual' | 'failing'> & { readonly oneLayerMax: number },
  load: LinkLoad,
): boolean {
  const seconds = failing.to - failing.from;
  const links = load.links.filter((link) => isInner(link) && link.to === callee);
  // Tries come from earlier customers too, so one arrival fewer in a short span must not raise its factor.
  const factorsIn = (span: Seconds): readonly number[] =>
    links.map((link) => {
      const requests = (expectedOn(link, load, usual, failing) * lengthOf(span)) / seconds;
      return amplificationOf(link, load, usual, span, { requests, connects: 0 });
    });
  // At a steady rate, the latest factor is the number of tries that the first customers have caused so far.
  const latest = factorsIn({ from: failing.to - latestSeconds, to: failing.to });
  if (seconds >= longestSeconds || latest.some((factor) => factor > oneLayerMax + 2)) return false;
  const hasGrownIn = (length: number): boolean => {
    const at = (share: number): number => failing.from + Math.round(share * length);
    const earlier = factorsIn({ from: at(0.25) - 1, to: at(0.5) });
    return factorsIn({ from: at(0.5), to: at(1) }).some(
      (factor, link) => factor - (earlier[link] ?? factor) >= growthLeast,
    );
  };
  // A second in which the machine stood still must not end the storm.
  return [0, 1, 2].some((ago) => hasGrownIn(Math.max(usualSeconds, seconds - ago)));
}
