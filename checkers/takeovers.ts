/** What `efficacy` makes of the pauses of a leader that the target doesn't describe. */
import { type FaultRecord, factsOf } from '../core/evidence/index.ts';
import { type TakeoverFacts, takeover, takeoverInWords } from '../core/evidence/takeover.ts';
import { counted } from '../core/util/counted.ts';
import { groupBy } from '../core/util/group-by.ts';

const pausesIn = (faults: readonly FaultRecord[]): readonly TakeoverFacts[] =>
  faults.flatMap((fault) => factsOf(fault, takeover) ?? []);

/**
 * At some points no node can take over, as behind a row lock with SKIP LOCKED. That takes nothing from a pause that had
 * a takeover. But one before the claim doesn't show that the pauses outlast a lease.
 */
export function isExcusedPause(fault: FaultRecord, faults: readonly FaultRecord[]): boolean {
  if (fault.nemesis !== takeover.nemesis || factsOf(fault, takeover)?.successor !== undefined) return false;
  if (fault.proofs.filter(({ holds }) => !holds).length > 1) return false;
  const proven = faults.filter(({ proofs }) => proofs.every(({ holds }) => holds));
  return pausesIn(proven).some(({ point }) => point !== 'claim');
}

/** Sentences: one for each point and outcome, and one for the points that the run never reached. */
export function takeoversInWords(faults: readonly FaultRecord[]): readonly string[] {
  const pauses = pausesIn(faults);
  const proven = pauses.filter(({ successor }) => successor !== undefined);
  const kinds = groupBy(pauses, ({ place, successor, staleWrite }) => `${place} ${successor?.how} ${staleWrite.fate}`);
  const stories = [...kinds.values()].flatMap((alike) => alike.slice(0, 1).map(takeoverInWords));
  const untried = pauses[0]?.places.filter((place) => !pauses.some((pause) => pause.place === place)) ?? [];
  return [
    ...(proven.length > 0
      ? [`${counted`A takeover is proven in ${proven.length} of ${pauses.length} pause[s]`}: ${stories.join('; ')}.`]
      : []),
    ...(untried.length > 0
      ? [`No node was paused before ${untried.join(', ')}; a longer --time tries more points.`]
      : []),
  ];
}
