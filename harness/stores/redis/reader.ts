/** Reads all keys of Redis. Keys that differ only in their ids are one table. */
import { masked } from '../../../proxy/index.ts';
import { type Row, rowsMax, type StoreReader, type Table } from '../state.ts';

type Command = (database: string, name: string, ...args: readonly unknown[]) => Promise<unknown>;

/** Members of collections are rows of their own, so that one more is an added row. */
const readers: Readonly<
  Record<string, (ask: (name: string, ...args: unknown[]) => Promise<unknown>) => Promise<readonly Row[] | Row>>
> = {
  string: async (ask) => ({ value: plain(await ask('get')) }),
  hash: async (ask) => rowsOfHash((await ask('hgetall')) as Record<string, string>),
  set: async (ask) => members(await ask('smembers')),
  zset: async (ask) =>
    pairsOf(await ask('zrange', 0, -1, 'withscores')).map(([value, score]) => ({ value, score: plain(score) })),
  list: async (ask) => members(await ask('lrange', 0, -1)),
  // Its last id shows a new entry also if a script has added that, and a consumer has deleted it since.
  stream: async (ask) => members([new Map(pairsOf(await ask('xinfo stream'))).get('last-generated-id')]),
};

const plain = (value: unknown): unknown => (/^-?\d{1,15}(?:\.\d+)?$/.test(String(value)) ? Number(value) : value);
const members = (values: unknown): readonly Row[] => (values as string[]).map((value) => ({ value }));

/** The library gives them one after the other, as pairs or as an object, by its version. */
function pairsOf(reply: unknown): readonly (readonly [unknown, unknown])[] {
  if (!Array.isArray(reply)) return Object.entries(reply as object);
  return Array.isArray(reply[0])
    ? reply
    : reply.flatMap((first, at) => (at % 2 === 0 ? [[first, reply[at + 1]] as const] : []));
}

const kinds: Readonly<Record<string, Table['kind']>> = { list: 'queue', stream: 'topic' };

/** A hash is a record, or, if its fields are ids, a collection. */
function rowsOfHash(hash: Readonly<Record<string, string>>): readonly Row[] | Row {
  const entries = Object.entries(hash).map(([field, value]) => [field, plain(value)] as const);
  return entries.every(([field]) => /\d/.test(field))
    ? entries.map(([field, value]) => ({ field, value }))
    : Object.fromEntries(entries);
}

export function keyValueReader(store: string, command: Command, isIgnored: (name: string) => boolean): StoreReader {
  return {
    async read() {
      const tables = new Map<string, Table & { rows: Map<string, Row> }>();
      const unread = new Map<string, string>();
      const readKey = async (database: string, key: string): Promise<void> => {
        const ask = (words: string, ...args: unknown[]): Promise<unknown> => {
          const [name = '', ...subcommand] = words.split(' ');
          return command(database, name, ...subcommand, key, ...args);
        };
        const name = `${store}/${masked(key, ':', '*').text.replace(/\s/g, '_')}`;
        if (isIgnored(name)) return;
        const [type, lifeMs] = (await Promise.all([ask('type'), ask('pttl')])) as [string, number];
        const content = await readers[type]?.(ask);
        if (content === undefined) return void (type === 'none' || unread.set(name, `its type is ${type}`));
        const rows = tables.get(name)?.rows ?? new Map<string, Row>();
        const expires = lifeMs !== -1 || tables.get(name)?.kind === 'cache';
        tables.set(name, { name, rows, kind: expires && type !== 'stream' ? 'cache' : (kinds[type] ?? 'rows') });
        if (!Array.isArray(content)) return void rows.set(`${database} ${key}`, content as Row);
        const equals = new Map<unknown, number>();
        for (const row of content as Row[]) {
          const member = row['field'] ?? row['value'];
          rows.set(
            `${database} ${key} ${member} ${equals.set(member, (equals.get(member) ?? 0) + 1).get(member)}`,
            row,
          );
        }
      };
      for (const [, database = '', count] of String(await command('0', 'info', 'keyspace')).matchAll(
        /^db(\d+):keys=(\d+)/gm,
      )) {
        if (Number(count) > rowsMax) throw new Error(`it has more than ${rowsMax} keys`);
        await Promise.all(((await command(database, 'keys', '*')) as string[]).map((key) => readKey(database, key)));
      }
      return { tables: [...tables.values()], unread: [...unread].map(([name, reason]) => ({ name, reason })) };
    },
    age: () => Promise.resolve(0),
  };
}
