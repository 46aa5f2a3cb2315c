/** A turn is known only by its number, so a trial finds it again only on a link that carries nothing else. */

import { type SeenSeam, turnName, turnsMax } from '../../plan/index.ts';
import type { Instance } from '../instance/index.ts';

const idleWatchMs = 2000;

/** `runs`: the seams of fault-free runs. Returns a function that marks the turns at which no trial can hold. */
export async function doubtTurns(
  { seams, system }: Instance,
  runs: readonly (readonly SeenSeam[])[],
): Promise<(seam: SeenSeam) => SeenSeam> {
  seams.begin();
  if (runs.flat().some(({ view }) => view === undefined)) await system.clock.sleep(idleWatchMs, system.signal);
  const idle = seams.seen;
  return (seam) => {
    const { from, to, view, occurrence } = seam;
    if (view !== undefined) return seam;
    const turnsIn = (seen: readonly SeenSeam[]): number =>
      seen.filter((one) => one.view === undefined && one.from === from && one.to === to).length;
    const advice = `make the link readable, or leave it out with --skip '${from}>${to} ${turnName}'`;
    if (turnsIn(idle) > 0 || new Set(runs.map(turnsIn)).size > 1)
      return { ...seam, doubt: `other traffic shifts the turns of ${from} → ${to}; ${advice}` };
    return occurrence > turnsMax
      ? { ...seam, doubt: `${from} → ${to} has more than ${turnsMax} turns; ${advice}` }
      : seam;
  };
}
