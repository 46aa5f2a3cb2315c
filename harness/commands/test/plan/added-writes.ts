/** Which writes of a trial only its fault has caused. A retry repeats a usual write, and is none of them. */

import { countOf, type Effect, isAmong, isNewRecord, lineOf, minus } from '../../../../checkers/effects/index.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import type { Learned } from '../../../learn/index.ts';
import { isTableOf, objectsOf, type SeenSeam, traitsOf } from '../../../plan/index.ts';
import { signatureOf } from '../../../trials/index.ts';

export interface Course {
  readonly seams: readonly SeenSeam[];
  /** Without bookkeeping, as in `usual`. */
  readonly effects: readonly Effect[];
  readonly usual: Pick<Learned, 'seams' | 'states'>;
  /** A node has started again, and what it sends at its start is no compensation. */
  readonly hasRestarted: boolean;
}

export interface AddedWrite {
  readonly seam: SeenSeam;
  /** The same in each trial that causes it. */
  readonly id: string;
  /** It is a write to a store, between two tries or on the way to the usual ending. */
  readonly isOnlyNoted: boolean;
}

export function addedWritesIn({ seams, effects, usual, hasRestarted }: Course): readonly AddedWrite[] {
  const done = usual.states.at(-1) ?? [];
  const unfamiliar = effects.filter((one) => !isAmong(one, usual.states.flat()));
  const endsAsUsual = minus(effects, done).length + minus(done, effects).length === 0;
  const namesCustomer = ({ transaction, journeys }: TrafficRecord): boolean =>
    journeys !== undefined ||
    (transaction !== undefined && seams.some(({ record }) => record?.transaction === transaction && record.journeys));

  return [...Map.groupBy(seams, signatureOf)].flatMap(([id, same]) => {
    const usualCount = usual.seams.filter((one) => signatureOf(one) === id).length;
    const seam = same.filter((one, at) => !same.slice(0, at).some((earlier) => areSame(earlier, one)))[usualCount];
    // The system polls anyway, as for abandoned jobs. The fault has only given that poll something to find.
    if (seam?.record === undefined || seam.isPoll || seam.record.faults.length > 0) return [];
    const [kind] = traitsOf(seam, seams);
    const isSent = kind === 'call' || kind === 'publish';
    // A retry that can't be told by its body still leads to the usual ending, or to a further try that fails.
    const mayBeOfRetry = endsAsUsual || seams.slice(seams.indexOf(seam)).some(({ record }) => record?.faults.length);
    if (!(isSent || kind === 'commit' || kind === 'quorum') || (usualCount > 0 && mayBeOfRetry)) return [];
    const hasTrace = unfamiliar.some(
      ({ table }) => isSent || objectsOf(seam).some((object) => isTableOf(object, table)),
    );
    const isOwn = namesCustomer(seam.record) || (hasRestarted ? hasTrace : isSent || !endsAsUsual);
    return isOwn ? { seam, id, isOnlyNoted: mayBeOfRetry && !isSent } : [];
  });
}

/** Only HTTP/1 has a digest. */
const areSame = ({ record: a }: SeenSeam, { record: b }: SeenSeam): boolean =>
  a?.requestDigest !== undefined && a.requestDigest === b?.requestDigest && a.path === b.path;

/**
 * What the failure has added once. A row that is there several times may be written for each try, and a usual one with
 * another version is not new. `compared`: leaves out bookkeeping.
 */
export function singleRecordsIn(
  effects: readonly Effect[],
  usual: readonly Effect[],
  compared: (some: readonly Effect[]) => readonly Effect[],
): readonly string[] {
  const plain = compared(usual);
  const isUsual = (one: Effect): boolean => isAmong(one, usual) || compared([one]).some((rest) => isAmong(rest, plain));
  return effects.filter((one) => isNewRecord(one) && !isUsual(one) && countOf(one, effects) === 1).map(lineOf);
}
