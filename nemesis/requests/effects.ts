/**
 * Tells which responses are worth a fault: those to requests that took effect. A statement in a transaction has none
 * yet, since a lost connection undoes it. So its COMMIT takes its place.
 */
import type { RequestView, SeenResponse } from '../../core/contracts/links.ts';
import { saysDone } from '../../core/evidence/index.ts';
import type { Aim } from '../aim.ts';

/** Transactions that were rolled back are never struck off. */
const followedMax = 10_000;

export interface Effects {
  /** Is this a request of the fault's kind, or may it commit one? */
  matches(request: RequestView): boolean;
  /** `seen` is `undefined` for a response that doesn't end, such as that of a subscription. */
  counts(request: RequestView, seen: SeenResponse | undefined): boolean;
  /** Says that responses came but didn't count, as a clause to append; otherwise empty. */
  remark(): string;
}

export function watchEffects(aim: Pick<Aim, 'matches' | 'namesKind' | 'isChatter'>): Effects {
  const followed = new Set<string>();
  let ineffective = 0;
  const follow = (transaction: string | undefined): void => {
    if (transaction !== undefined && followed.size < followedMax) followed.add(transaction);
  };
  const isDone = (request: RequestView, seen: SeenResponse | undefined): boolean => {
    const { command, mayWrite } = request;
    if (seen === undefined) return aim.namesKind && mayWrite !== true;
    // Post/Redirect/Get: the redirect is how a form says that it is done.
    if (command === undefined && mayWrite === true && (seen.status === 302 || seen.status === 303)) return true;
    if (!saysDone(seen.status) || (mayWrite === true && seen.effect === 'none')) return false;
    // In HTTP, `classify` may call anything an effect, even a GET.
    if (seen.effect === 'applied' || command === undefined || request.kind !== command) return true;
    // Where the fault names a read, or the server doesn't tell, the lost response is all that can be asked for.
    return aim.namesKind && !aim.isChatter({ purpose: seen.purpose ?? request.purpose ?? 'work' });
  };
  return {
    matches(request) {
      if (request.isOneWay === true) return false;
      const isWrite = request.mayWrite === true;
      if (!aim.matches(request)) return isWrite && followed.has(request.transaction ?? '');
      // In a pipeline, the COMMIT is sent before this response comes.
      if (isWrite) follow(request.transaction);
      return true;
    },
    counts(request, seen) {
      if (seen?.effect === 'pending') follow(seen.transaction);
      const holds = seen?.effect !== 'pending' && isDone(request, seen);
      if (!holds) ineffective += 1;
      return holds;
    },
    remark: () =>
      ineffective === 0 ? '' : `; ${ineffective} got a response, but failed, changed nothing or were not committed`,
  };
}
