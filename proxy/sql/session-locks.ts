/** The locks that last as long as their connection. A leader may take one at its start, and then stay silent there. */
import type { TrafficRecord } from '../../core/evidence/index.ts';

/** Every statement passes here, and few need the searches below. */
const mentionsLock = /_(?:un)?lock/i;
const taking = /\b(?:pg_(?:try_)?advisory_lock(?:_shared)?|get_lock)\s*\(/gi;
const releasing = /\b(?:pg_advisory_unlock(?:_shared)?|release_lock)\s*\(/gi;
const releasingAll = /\b(?:pg_advisory_unlock_all|release_all_locks)\s*\(/i;

const countOf = (calls: RegExp, sql: string): number => sql.match(calls)?.length ?? 0;

/** A pool does this before it hands a connection to its next user. */
const resetsSession = ({ method, path }: TrafficRecord): boolean =>
  method === 'RESET_CONNECTION' ||
  method === 'CHANGE_USER' ||
  (method === 'DISCARD' && /\bdiscard\s+all\b/i.test(path));

type Statement = Pick<TrafficRecord, 'protocol' | 'path'>;

const isSql = ({ protocol }: Statement): boolean => protocol === 'postgres' || protocol === 'mysql';

export const takesSessionLock = (record: Statement): boolean => isSql(record) && countOf(taking, record.path) > 0;

export class SessionLocks {
  /** By connection. */
  readonly #held = new Map<number, { readonly count: number; readonly record: TrafficRecord }>();

  add(record: TrafficRecord): void {
    const { connection = 0, path, status, isEmpty, purpose } = record;
    if (!isSql(record) || status !== 200) return;
    if (resetsSession(record)) this.#held.delete(connection);
    // A statement that is only prepared has its text too.
    if (purpose === 'setup' || !mentionsLock.test(path)) return;
    if (releasingAll.test(path)) this.#held.delete(connection);
    const change = isEmpty ? 0 : countOf(taking, path) - countOf(releasing, path);
    const count = (this.#held.get(connection)?.count ?? 0) + change;
    if (count <= 0) this.#held.delete(connection);
    else if (change !== 0) this.#held.set(connection, { count, record });
  }

  /** One statement for each connection of this node that has a lock. */
  of(node: string, isConnected: (connection: number) => boolean): readonly TrafficRecord[] {
    for (const connection of this.#held.keys()) if (!isConnected(connection)) this.#held.delete(connection);
    return [...this.#held.values()].flatMap(({ record }) => (record.from === node ? record : []));
  }
}
