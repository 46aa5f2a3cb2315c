/** The locks that last as long as their connection. A leader may take one at its start, and then stay silent there. */
import type { TrafficRecord } from '../../core/evidence/index.ts';

const taking = /\b(?:pg_(?:try_)?advisory_lock|get_lock)\s*\(/i;
const releasing = /\b(?:pg_advisory_unlock(_all)?|release_(?:(all_)locks|lock))\s*\(/i;

type Statement = Pick<TrafficRecord, 'protocol' | 'path'>;

const isSql = ({ protocol }: Statement): boolean => protocol === 'postgres' || protocol === 'mysql';

export const takesSessionLock = (record: Statement): boolean => isSql(record) && taking.test(record.path);

export class SessionLocks {
  /** By connection. */
  readonly #held = new Map<number, { readonly count: number; readonly record: TrafficRecord }>();

  add(record: TrafficRecord): void {
    const { connection = 0, path, status, isEmpty, purpose } = record;
    if (!isSql(record) || status !== 200 || isEmpty || purpose === 'setup') return;
    const { count = 0 } = this.#held.get(connection) ?? {};
    const [released, ...all] = count === 0 ? [] : (releasing.exec(path) ?? []);
    if (released !== undefined && (count === 1 || all.some(Boolean))) this.#held.delete(connection);
    else if (released !== undefined || taking.test(path))
      this.#held.set(connection, { count: count + (released === undefined ? 1 : -1), record });
  }

  /** One statement for each connection of this node that has a lock. */
  of(node: string, isConnected: (connection: number) => boolean): readonly TrafficRecord[] {
    for (const connection of this.#held.keys()) if (!isConnected(connection)) this.#held.delete(connection);
    return [...this.#held.values()].flatMap(({ record }) => (record.from === node ? record : []));
  }
}
