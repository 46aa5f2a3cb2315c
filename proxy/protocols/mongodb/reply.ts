/** What a reply says of its command: whether it failed, and whether it changed something. */
import type { Effect } from '../../../core/evidence/index.ts';
import type { Draft } from '../../../core/util/draft.ts';
import type { ResponseSummary } from '../../messages/index.ts';
import type { Value } from './bson.ts';
import type { Asked } from './request.ts';

/**
 * Errors that prevent the change of a document: Unauthorized, WriteConflict, DocumentValidationFailure, DuplicateKey.
 * Most others can also follow a change, NotWritablePrimary among them.
 */
const refusals: ReadonlySet<number | undefined> = new Set([13, 112, 121, 11_000]);
const labelsOfNoEffect: ReadonlySet<string | undefined> = new Set(['NoWritesPerformed', 'TransientTransactionError']);

const codeOf = (error: Value): number | undefined => error.get('code')?.number;

export function readReply(asked: Asked, body: Value | undefined): ResponseSummary {
  const { head, transaction } = asked;
  if (body === undefined) return { status: 200 };
  const errors = errorsIn(body);
  const error = errors[0] ?? body.get('writeConcernError');
  const answer: Draft<ResponseSummary> =
    error === undefined ? { status: 200 } : { status: 500, problem: String(codeOf(error) ?? 'error') };
  if (head.method === 'getMore' && body.get('cursor')?.get('nextBatch')?.firstFields(1).length === 0)
    answer.purpose = 'idle';
  if (head.mayWrite !== true) return answer;
  answer.effect = effectOf(asked, body, errors);
  if (head.method !== 'commitTransaction') transaction?.ended(head.name ?? head.method, answer.effect);
  return answer;
}

/** `ok: 1` only says that the command has run. Its statements may have failed. */
function errorsIn(body: Value): readonly Value[] {
  if (body.get('ok')?.number === 0) return [body];
  if ((body.get('nErrors')?.number ?? 0) === 0) return body.get('writeErrors')?.fields ?? [];
  const results = body.get('cursor')?.get('firstBatch')?.fields ?? [];
  const failed = results.filter((result) => result.get('ok')?.number === 0);
  return failed.length > 0 ? failed : [body];
}

function effectOf(asked: Asked, body: Value, errors: readonly Value[]): Effect {
  const { head, command, transaction, isCutOff, mayFailHalfway } = asked;
  // After a write concern error, the primary has the change, but may roll it back.
  if (!body.isWhole || body.get('writeConcernError') !== undefined) return 'unknown';
  const isRefused = !mayFailHalfway && errors.every((error) => refusals.has(codeOf(error)));
  if (body.get('ok')?.number !== 1) {
    const hasLabel = body.get('errorLabels')?.fields.some(({ string }) => labelsOfNoEffect.has(string)) === true;
    return hasLabel || (errors.length > 0 && isRefused && command.counts !== undefined) ? 'none' : 'unknown';
  }
  if (head.method === 'commitTransaction') return transaction?.effect ?? 'unknown';
  const counted = body.get('lastErrorObject') ?? body;
  const counts = (command.counts ?? []).flatMap((name) => counted.get(name) ?? []);
  if (counts.some((count) => (count.number ?? count.firstFields(1).length) > 0))
    return isCutOff ? 'unknown' : transaction === undefined ? 'applied' : 'pending';
  return counts.length > 0 && (errors.length === 0 || isRefused) ? 'none' : 'unknown';
}
