/** The faults that `random-pair` has drawn. The user has asked for none of them by name. */
import { type FaultRecord, factsOf } from './faults.ts';
import { takeover } from './takeover.ts';

/** `random-pair-3` for `random-pair-3-kill`. */
export const pairOf = ({ id }: { readonly id: string }): string | undefined => /^random-pair-\d+/.exec(id)?.[0];

export const isDrawn = (fault: { readonly id: string }): boolean => pairOf(fault) !== undefined;

/** `random-pair-3.2-kill` is the kill in the second draw of that pair. */
export const idInDraw = ({ id }: { readonly id: string }, draw: number): string => id.replace(/\d+/, `$&.${draw}`);

export const drawOf = ({ id }: { readonly id: string }): string | undefined => /^random-pair-[\d.]+(?=-)/.exec(id)?.[0];

/** A pair promises only the fault of a node. So a paused leader counts, even if no other node took over. */
function hadEffect(fault: FaultRecord): boolean {
  const { targets, proofs } = fault;
  const pause = factsOf(fault, takeover);
  const unprovenMax = pause !== undefined && pause.successor === undefined ? 1 : 0;
  return targets.length > 0 && proofs.length > 0 && proofs.filter(({ holds }) => !holds).length <= unprovenMax;
}

/** Did all faults of one of its draws have their effect? */
export function isPairProven(pair: string | undefined, faults: readonly FaultRecord[]): boolean {
  const own = faults.filter((one) => pairOf(one) === pair && drawOf(one) !== undefined);
  return [...Map.groupBy(own, drawOf)].some(
    ([draw, made]) => (draw === pair || made.length > 1) && made.every(hadEffect),
  );
}
