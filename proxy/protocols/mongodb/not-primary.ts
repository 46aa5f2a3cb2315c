/**
 * The error of a primary that has stepped down. The write must not happen then, so the server gets a harmless command
 * in its place, and the caller gets the error in place of the reply to that.
 */
import type { Rewriting } from '../../messages/index.ts';
import { encodeField } from './bson.ts';
import { decodeMessage, encodeInPlaceOf } from './message.ts';

const notWritablePrimary = 10_107;

/** All commands of a transaction must agree in these. */
const ofTransaction = ['lsid', 'txnNumber', 'autocommit', 'apiVersion', 'apiStrict', 'apiDeprecationErrors'];

/**
 * `topologyVersion` is that field of the server's hello. Without it, a driver would wait for its monitor to report a
 * change, which takes 10 s if there is none.
 */
export function failAsNotPrimary(request: Buffer, topologyVersion: Buffer | undefined): Rewriting | undefined {
  const body = decodeMessage(request)?.body;
  if (body === undefined) return undefined;
  // A primary that steps down aborts its transactions. Otherwise a caller could still commit the other statements.
  const aborts = body.get('autocommit') !== undefined && body.get('commitTransaction') === undefined;
  const substitute = aborts
    ? [encodeField('abortTransaction', 1), ...ofTransaction.flatMap((name) => body.get(name)?.encoded ?? [])]
    : [encodeField('ping', 1), ...[body.get('apiVersion')?.encoded ?? []].flat()];
  const label = aborts ? 'TransientTransactionError' : 'RetryableWriteError';
  const error = [
    ...(topologyVersion === undefined ? [] : [topologyVersion]),
    ...(body.get('txnNumber') === undefined ? [] : [encodeField('errorLabels', [label])]),
    encodeField('ok', 0),
    encodeField('errmsg', 'not primary'),
    encodeField('code', notWritablePrimary),
    encodeField('codeName', 'NotWritablePrimary'),
  ];
  return {
    request: encodeInPlaceOf(request, [...substitute, encodeField('$db', 'admin')]),
    response: (reply) => ({
      bytes: encodeInPlaceOf(reply, error),
      answer: { status: 500, problem: String(notWritablePrimary), effect: 'none' },
    }),
  };
}
