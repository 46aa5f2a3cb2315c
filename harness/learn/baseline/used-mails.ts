/** Finds the mails whose link or code the journey uses. Unlike a notification, a customer can't do without them. */

import { type Change, isAmong, matters, namesNotice } from '../../../checkers/effects/index.ts';
import type { RequestView } from '../../../core/contracts/links.ts';
import type { StandIns } from '../../../core/contracts/stand-ins.ts';
import { mailsOf } from '../../../core/evidence/mails.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Learned } from './baseline.ts';
import type { CleanRun, LearningContext } from './clean-run.ts';

type Request = Pick<RequestView, 'path' | 'headers' | 'bodyParts' | 'receivedAt'>;

/** A shorter one may be equal by chance. */
const tokensIn = (text: string): readonly string[] => text.replace(/%[\da-f]{2}/gi, ' ').match(/[\w-]{6,}/g) ?? [];

const sentBy = ({ path, headers, bodyParts = [] }: Request): readonly string[] =>
  tokensIn([path, ...Object.values(headers), Buffer.concat(bodyParts).toString()].join(' '));

/** A response may have told these too, as it does the number of an order. */
const valuesOf = ({ cells, freshIds = new Map() }: Change): readonly string[] =>
  [...cells, ...freshIds].flatMap(([column, value]) => (namesNotice(column) ? [] : tokensIn(value)));

/**
 * Those of `changes` with a value that no earlier mail had, and that the customer sends only after reading the inbox.
 */
export function usedMailsIn(
  changes: readonly Change[],
  requests: readonly Request[],
  { calls, inboxReads = [] }: Pick<StandIns, 'calls' | 'inboxReads'>,
): readonly Change[] {
  if (inboxReads.length === 0) return [];
  const known = new Set(changes.filter((one) => one.kind === 'rows' && matters(one)).flatMap(valuesOf));
  return calls.flatMap((call) =>
    mailsOf(call).flatMap(({ subject, text, html }, at) => {
      const fresh = tokensIn(`${subject} ${text} ${html}`).filter((token) => !known.has(token));
      for (const token of fresh) known.add(token);
      const readAt = inboxReads.find((time) => time > call.at) ?? Infinity;
      const isUsed = (token: string): boolean =>
        (requests.find((request) => sentBy(request).includes(token))?.receivedAt ?? 0) > readAt;
      return changes.filter(
        ({ kind, key }) => kind === 'mail' && key.startsWith(`${call.id} ${at} `) && fresh.some(isUsed),
      );
    }),
  );
}

export function withUsedMails({ instance, masks }: LearningContext, learned: Learned, run: CleanRun): Learned {
  const requests = run.seams.flatMap(({ from, view }) => (from === clients && view ? view : []));
  const used = masks.effectsOf(usedMailsIn(run.changes, requests, instance.system.standIns));
  const states = learned.states.map((state) =>
    state.map((one) => (isAmong(one, used) ? { ...one, isUsed: true as const } : one)),
  );
  return { ...learned, states };
}
