/** Says what an exploration can't see. Unread state keeps it from being valid, unless checks judge every journey. */
import type { Question } from '../../../core/evidence/exploration.ts';
import { errorsResult } from '../../../core/evidence/steps.ts';
import { isSignedForS3 } from '../../../proxy/index.ts';
import type { SeenSeam } from '../../plan/index.ts';
import type { Remark } from '../../runs/index.ts';
import type { Snapshot } from '../../system/index.ts';
import type { Learned } from './baseline.ts';
import type { LearningContext } from './clean-run.ts';
import { noticeOnUnseenState } from './unseen-state.ts';

export interface BlindSpots {
  readonly remarks: Remark[];
  readonly questions: Question[];
}

/** Mails, objects and messages are. */
const isReadOnLink = ({ record, view }: SeenSeam): boolean =>
  record?.protocol === 'smtp' ||
  (view?.protocol === 'http1' && (isSignedForS3(view) || record?.published !== undefined || view.purpose === 'ack'));

/** Its workers poll a service whose state is not read, such as a workflow engine. So work may wait there unseen. */
export const hasUnreadQueue = ({ seams }: Learned, instance: LearningContext['instance']): boolean =>
  seams.some(
    ({ isPoll, isLock, to }) =>
      isPoll && !isLock && instance.nodesOf(to) > 0 && !instance.system.state.stores.includes(to),
  );

export async function describeBlindSpots(
  journeys: readonly Learned[],
  { instance, rulings, masks }: LearningContext,
  unread: Snapshot['unread'],
): Promise<BlindSpots> {
  const seams = journeys.flatMap((journey) => journey.seams);
  // A service that takes writes and passes nothing on must keep them itself.
  const writes = seams.filter((seam) => seam.record?.effect !== 'none' && !isReadOnLink(seam));
  const keepsOnlyFiles = (role: string): boolean =>
    instance.system.state.volumesWithAllOf?.(role).some((table) => masks.isWritten(table)) === true;
  // An emulator of AWS may have tables beside its queues.
  const isStore = (role: string): boolean =>
    instance.system.state.stores.includes(role) &&
    !writes.some(({ to, view }) => to === role && view?.protocol === 'http1');
  const keepers = [...new Set(writes.map(({ to }) => to))].filter(
    (role) =>
      instance.nodesOf(role) > 0 &&
      !isStore(role) &&
      !keepsOnlyFiles(role) &&
      !(
        rulings.isOutside(role) && writes.every(({ to, record }) => to !== role || record?.protocol?.startsWith('http'))
      ) &&
      !seams.some(({ from }) => from === role) &&
      !rulings.isIgnored(role),
  );
  const outside = (await instance.system.calledOutside())
    .filter(({ to }) => !rulings.isIgnored(to))
    .map(({ from, to }) => ({
      name: to,
      reason: `${from} calls it, but it is outside the system, so these calls get no faults`,
    }));
  const hidden = [
    ...unread,
    ...outside,
    ...keepers.map((name) => ({
      name,
      reason: 'it is neither a supported store nor a provider under `outside` of the accept file',
    })),
  ];
  const { remarks, questions } = describeUnread(hidden, journeys);
  const notice = (text: string): void => void remarks.push({ text, preventsValid: false });
  for (const role of new Set(instance.system.silentNodes().map(instance.roleOf)))
    if (!rulings.isIgnored(role))
      questions.push({
        name: role,
        text: `${role} has shown no sign of life, so its work may be missing from all trials; if it is slow to start, raise \`readyWithinMs\` of the target, or give it \`ready\`; if it has no part in the journeys, ignore it`,
      });
  for (const [link, ofLink] of Map.groupBy(seams, ({ from, to }) => `${from} → ${to}`)) {
    if (ofLink.every(({ view }) => view)) continue;
    const which = ofLink.some(({ view }) => view) ? 'some' : 'the';
    notice(
      `${which} requests of ${link} can't be read, so they are explored by turns, and only their responses are lost`,
    );
  }
  for (const text of journeys.flatMap((one) => noticeOnUnseenState(one, instance.system.state) ?? [])) notice(text);
  for (const { name, states, hasCheck, steps, failedExit } of journeys) {
    if (failedExit !== undefined && !rulings.isIgnored(failedExit.name)) questions.push(failedExit);
    for (const step of steps.filter(({ result }) => result === errorsResult))
      notice(`without faults, ${step.name} of ${name} gets only errors, so they count as its answer`);
    if (!hasCheck && states.flat().length === 0) {
      const refused = steps.find(({ outcome }) => outcome === 'refused');
      remarks.push({
        text: `${name} changes nothing that can be read, and has no \`check\`${refused ? `; ${refused.name} is refused with ${refused.status}` : ''}`,
        preventsValid: true,
      });
    }
  }
  return { remarks, questions };
}

export function describeUnread(unread: Snapshot['unread'], journeys: readonly Learned[]): BlindSpots {
  const all = unread.map(({ name, reason }) => ({ name, text: `the state of ${name} is not read: ${reason}` }));
  if (journeys.every(({ hasCheck }) => hasCheck))
    return {
      questions: [],
      remarks: all.map(({ text }) => ({ text: `${text}; only checks judge it`, preventsValid: false })),
    };
  return {
    remarks: [],
    questions: all.map(({ name, text }) => ({ name, text: `${text}; judge it with a \`check\`, or ignore it` })),
  };
}
