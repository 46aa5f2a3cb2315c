/** Reads all keys of Redis. Keys that differ only in their ids are one table for each kind. */
import type { Redis } from 'ioredis';
import { masked } from '../../../proxy/index.ts';
import type { StorePlace } from '../kind.ts';
import { type Row, rowsMax, type StoreReader, type Table } from '../state.ts';

type Command = readonly [name: string, ...args: (string | number | Buffer)[]];

interface KeyType {
  command(key: Buffer): Command;
  /** Members of collections are rows of their own, so that one more is an added row. */
  content(reply: unknown): readonly Row[] | Row;
  readonly kind?: Table['kind'];
}

const plain = (value: unknown): unknown => (/^-?\d{1,15}(?:\.\d+)?$/.test(String(value)) ? Number(value) : value);
const members = (values: unknown): readonly Row[] => (values as string[]).map((value) => ({ value }));

const types: Readonly<Record<string, KeyType>> = {
  string: { command: (key) => ['get', key], content: (reply) => (reply === null ? [] : { value: plain(reply) }) },
  hash: { command: (key) => ['hgetall', key], content: rowsOfHash },
  set: { command: (key) => ['smembers', key], content: members },
  zset: {
    command: (key) => ['zrange', key, 0, -1, 'withscores'],
    content: (reply) => pairsOf(reply).map(([value, score]) => ({ value, score: plain(score) })),
  },
  list: { command: (key) => ['lrange', key, 0, -1], content: members, kind: 'queue' },
  // Its last id shows a new entry also if a script has added that, and a consumer has deleted it since.
  stream: {
    command: (key) => ['xinfo', 'stream', key],
    content: (reply) => members([new Map(pairsOf(reply)).get('last-generated-id')]),
    kind: 'topic',
  },
};

/** The library gives them one after the other, as pairs or as an object, by its version. */
function pairsOf(reply: unknown): readonly (readonly [unknown, unknown])[] {
  if (!Array.isArray(reply)) return Object.entries(reply as object);
  return Array.isArray(reply[0])
    ? reply
    : reply.flatMap((first, at) => (at % 2 === 0 ? [[first, reply[at + 1]] as const] : []));
}

/** A hash is a record, or, if its fields are ids, a collection. */
function rowsOfHash(reply: unknown): readonly Row[] | Row {
  const entries = pairsOf(reply).map(([field, value]) => [String(field), plain(value)] as const);
  return entries.every(([field]) => /\d/.test(field))
    ? entries.map(([field, value]) => ({ field, value }))
    : Object.fromEntries(entries);
}

/** In one round trip. Unlike a script, a pipeline needs no right, and doesn't keep the application waiting. */
async function askAll(client: Redis, commands: readonly Command[]): Promise<readonly unknown[]> {
  const pipeline = client.pipeline();
  // Since Redis 7.2, this keeps reads from resetting the idle times of keys. Older servers refuse it.
  for (const [name, ...args] of [['client', 'no-touch', 'on'] as const, ...commands]) pipeline.call(name, args);
  return ((await pipeline.exec()) ?? []).slice(1).map(([error, reply]) => {
    if (error !== null) throw error;
    return reply;
  });
}

function addRows(rows: Map<string, Row>, key: string, content: readonly Row[] | Row): void {
  if (!Array.isArray(content)) return void rows.set(key, content as Row);
  const equals = new Map<unknown, number>();
  for (const row of content as Row[]) {
    const member = row['field'] ?? row['value'];
    rows.set(`${key} ${member} ${equals.set(member, (equals.get(member) ?? 0) + 1).get(member)}`, row);
  }
}

export function keyValueReader({ store, pool, isIgnored, horizonMs }: StorePlace): StoreReader {
  const clientOf = async (database: string): Promise<Redis> => (await pool({ database })).client as Redis;
  const shortLived = new Set<string>();
  // A key that is renewed now and then must not look new each time.
  const comparedKeys = new Set<string>();
  async function keysOf(
    client: Redis,
  ): Promise<readonly { key: Buffer; name: string; type: string; lifeMs: number }[]> {
    // As bytes, because a key that is no UTF-8 would not be found again.
    const named = (await client.keysBuffer('*'))
      .map((key) => ({ key, name: `${store}/${masked(String(key), ':', '*').text.replace(/\s/g, '_')}` }))
      .filter(({ name }) => !isIgnored(name));
    const replies = await askAll(
      client,
      named.flatMap(({ key }): Command[] => [
        ['type', key],
        ['pttl', key],
      ]),
    );
    return named.map((one, at) => ({ ...one, type: String(replies[2 * at]), lifeMs: Number(replies[2 * at + 1]) }));
  }
  return {
    async read() {
      const tables = new Map<string, Table & { rows: Map<string, Row> }>();
      const unread = new Map<string, string>();
      const keyspace = await (await clientOf('0')).info('keyspace');
      for (const [, database = '', count] of keyspace.matchAll(/^db(\d+):keys=(\d+)/gm)) {
        if (Number(count) > rowsMax) throw new Error(`it has more than ${rowsMax} keys`);
        const client = await clientOf(database);
        const idOf = (key: Buffer): string => `${database} ${key.toString('latin1')}`;
        const compared = (await keysOf(client)).flatMap(({ key, name, type, lifeMs }) => {
          const known = types[type];
          if (type === 'none' || lifeMs === -2) return [];
          const expires = lifeMs !== -1 && type !== 'stream';
          if (expires && lifeMs <= horizonMs && !comparedKeys.has(idOf(key))) shortLived.add(name);
          else if (known === undefined) unread.set(name, `its type is ${type}`);
          else return { ...known, key, name, ...(expires && { kind: 'cache' as const }) };
          return [];
        });
        const replies = await askAll(
          client,
          compared.map(({ command, key }) => command(key)),
        );
        for (const [at, { key, name, kind = 'rows', content }] of compared.entries()) {
          const table = tables.get(`${kind} ${name}`) ?? { name, kind, rows: new Map<string, Row>() };
          tables.set(`${kind} ${name}`, table);
          addRows(table.rows, idOf(key), content(replies[at]));
          if (kind === 'cache') comparedKeys.add(idOf(key));
        }
      }
      return { tables: [...tables.values()], unread: [...unread].map(([name, reason]) => ({ name, reason })) };
    },
    age: () => Promise.resolve(0),
    notCompared: () => [...shortLived].map((name) => ({ name, why: 'keys that expire within the horizon' })),
  };
}
