/**
 * The honest deadlock (1213). The server rolls back the whole transaction at a deadlock, so it gets a ROLLBACK in place
 * of the statement. If the error were only forged, the BEGIN of the caller's retry would commit the first half.
 */
import type { Rewriting } from '../../messages/index.ts';
import type { Statement } from '../../sql/index.ts';
import { headerBytes, packet } from './packets.ts';

export const deadlockCode = 1213;

export interface Deadlockable {
  readonly statements: readonly Statement[];
  /** Set if other commands stand in for it: how many of their responses are still to end. */
  responsesLeft?: number;
}

const message = '#40001Deadlock found when trying to get lock; try restarting transaction';
const deadlock = packet(1, Buffer.from([0xff, deadlockCode & 0xff, deadlockCode >> 8, ...Buffer.from(message)]));

/** A plain SELECT takes no locks. A COMMIT gets this error in a Galera cluster. */
export const canDeadlock = (statement: Statement | undefined): boolean =>
  statement?.role === 'write' ? statement.command !== 'LOAD' : statement?.role === 'commit' || !!statement?.locksRows;

/** `isPrepared`: the request executes a prepared statement. */
export function failWithDeadlock(
  awaited: Deadlockable,
  request: Buffer,
  { isPrepared, hasAttributes }: { readonly isPrepared: boolean; readonly hasAttributes: boolean },
): Rewriting {
  const query = (sql: string): Buffer => packet(0, Buffer.from(`\x03${hasAttributes ? '\0\x01' : ''}${sql}`));
  const rollback = query('ROLLBACK');
  // Some clients send the types of parameters only once, and the server collects long values until the next execution.
  // So it must get that, in a transaction where it fails.
  const commands =
    isPrepared && awaited.statements[0]?.role !== 'commit'
      ? [rollback, query('START TRANSACTION READ ONLY'), request, rollback]
      : [rollback];
  awaited.responsesLeft = commands.length;
  return {
    request: Buffer.concat(commands),
    response: (bytes, answer) => {
      if (bytes[headerBytes] !== 0xff) return { bytes: deadlock, answer };
      // The server refused the ROLLBACK, and the caller learns why.
      const problem = String(bytes.readUInt16LE(headerBytes + 1));
      const refusal = bytes.subarray(0, headerBytes + bytes.readUIntLE(0, 3));
      return { bytes: refusal, answer: { ...answer, problem, effect: 'unknown' } };
    },
  };
}
