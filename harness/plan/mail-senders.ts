/**
 * Can these failures leave a sender in doubt whether it has sent a mail? A failure of the mail can, and so can the end
 * of its sender, or a failure of a later request of its own, which may be the write that notes the mail as sent.
 * A failure before the mail can't, nor can a repeated request *to* the sender.
 */
import type { StandInCall } from '../../core/evidence/stand-ins.ts';
import type { PlannedFailure } from './plan.ts';
import type { SeenSeam } from './seams.ts';

/**
 * `seams`: those of the journey without faults. `calls` show which stand-ins take mails by HTTP. `ended`: the roles
 * whose nodes were killed or have crashed.
 */
export function leaveSenderInDoubt(
  failures: readonly PlannedFailure[],
  seams: readonly SeenSeam[],
  calls: readonly StandInCall[] = [],
  ended: readonly string[] = [],
): boolean {
  const apis = new Set(calls.flatMap(({ standIn, mails }) => (mails ? standIn : [])));
  const mails = seams.filter(({ to, view }) => view?.protocol === 'smtp' || apis.has(to));
  // Then nothing shows where a second mail has come from.
  if (failures.length === 0 || mails.length === 0) return true;
  return mails.some(({ from: sender, atMs }) => {
    const later = seams.filter((one) => one.from === sender && one.atMs >= atMs);
    // A store or a broker that has ended may have lost the note, and a link that is down loses it too.
    const notesIn = (role: string): boolean => later.some(({ to }) => to === role);
    const hits = ({ kind, seam }: PlannedFailure): boolean =>
      seam.from === sender &&
      (seam.atMs >= atMs || !seams.includes(seam) || (kind.lasts !== undefined && notesIn(seam.to)));
    return ended.some((role) => role === sender || notesIn(role)) || failures.some(hits);
  });
}
