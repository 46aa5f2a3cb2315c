/** Performs one operation with a user's function, and says why it failed. It claims no more than is known. */
import { messageOf } from '../../../../core/util/message-of.ts';
import type { CallContext, OwnClient, OwnOperations } from '../definition.ts';
import { Refusal } from '../refusal.ts';
import { thrownError } from '../thrown.ts';
import type { Failure, Order, Reply } from './messages.ts';
import { plainJson } from './plain-data.ts';
import { type Lease, NoSession, type Sessions } from './sessions.ts';

export interface Performer {
  readonly client: OwnClient;
  readonly operations: OwnOperations<unknown>;
  readonly sessions: Sessions;
}

export async function perform(
  { client, operations, sessions }: Performer,
  { id, operation, endpoint }: Extract<Order, { does: 'invoke' }>,
  context: CallContext,
): Promise<Reply> {
  let lease: Lease | undefined;
  let session: unknown;
  let result: unknown;
  try {
    lease = await sessions.lease(operation.process, endpoint, context);
    session = client.forOperation?.(lease.session) ?? lease.session;
    result = await operations[operation.f]?.(operation, session, context);
    lease.succeeded();
  } catch (error) {
    return { says: 'failed', id, error: failureOf(error, { client, lease, session, signal: context.signal }) };
  }
  // The operation has happened. An error from here on must not reach `isRefusal`.
  try {
    const json = plainJson(result);
    return { says: 'done', id, ...(json === undefined ? {} : { json }) };
  } catch (error) {
    return { says: 'failed', id, error: { code: 'unexpected-response', message: messageOf(error) } };
  }
}

interface Circumstances {
  readonly client: OwnClient;
  readonly lease: Lease | undefined;
  /** What the function got. */
  readonly session: unknown;
  readonly signal: AbortSignal;
}

/** Also throws the session away, unless the operation was refused. */
function failureOf(error: unknown, { client, lease, session, signal }: Circumstances): Failure {
  const message = messageOf(error);
  if (error instanceof NoSession) return { code: 'connection-refused', message };
  if (error instanceof Refusal) return { code: error.code, message };
  const isLost = session !== undefined && client.isOpen?.(session) === false;
  // A refusal counts as an answer of the system. A connection that broke before COMMIT is none.
  if (client.isRefusal?.(error, session) === true)
    return { code: isLost || client.isOutage?.(error) === true ? 'unavailable' : 'refused', message };
  lease?.drop();
  // At the deadline the harness closed the connection, and libraries have their own words for that.
  if (signal.aborted) return { code: 'timeout', message };
  const code = isLost ? 'connection-lost' : networkCodeOf(error);
  if (code !== undefined) return { code, message };
  return thrownError(lease?.isDisconnected() === true ? 'disconnected' : 'connected', message);
}

const networkErrors: ReadonlySet<unknown> = new Set([
  'ECONNRESET',
  'ECONNREFUSED',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_SOCKET',
]);

/** After any of them the operation may have happened. The code only says why its outcome is unknown. */
function networkCodeOf(error: unknown): 'connection-lost' | 'timeout' | undefined {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause.name === 'AbortError' || cause.name === 'TimeoutError') return 'timeout';
    if ('code' in cause && networkErrors.has(cause.code)) return 'connection-lost';
  }
  return undefined;
}
