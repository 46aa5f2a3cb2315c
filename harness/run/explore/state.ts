/** Finds the stores of a deployed system. */
import { messageOf } from '../../../core/util/message-of.ts';
import { type Dialect, mysqlDialect, postgresDialect, type Query, sqlReader } from '../../explore/state/sql.ts';
import type { Row, Snapshot, StateReader } from '../../explore/state/types.ts';
import { mainPortOf } from '../../targets/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Stage } from '../journeys/stage.ts';
import type { Run } from '../run.ts';

const dialects: Readonly<Record<number, Dialect>> = { 5432: postgresDialect, 3306: mysqlDialect };

export function openState(
  { target }: Run,
  { nodes }: Deployment,
  { host }: Stage,
  isIgnored: (name: string) => boolean,
): StateReader {
  const readers = [...new Set(nodes.map(({ role }) => role))].flatMap((store) => {
    const dialect = dialects[mainPortOf(target.ports?.[store])?.port ?? 0];
    const query: Query = (text, values = []) => host.query({ kind: 'sql', store, text, values }) as Promise<Row[]>;
    return dialect === undefined || isIgnored(store) ? [] : { store, ...sqlReader(query, dialect, isIgnored) };
  });
  return {
    stores: readers.map(({ store }) => store),
    async read() {
      const all = await Promise.all(
        readers.map(({ store, read }) =>
          read().catch((error): Snapshot => ({ tables: [], unread: [{ name: store, reason: messageOf(error) }] })),
        ),
      );
      return { tables: all.flatMap(({ tables }) => tables), unread: all.flatMap(({ unread }) => unread) };
    },
    age: async (rows) => (await Promise.all(readers.map(({ age }) => age(rows)))).reduce((sum, one) => sum + one, 0),
  };
}
