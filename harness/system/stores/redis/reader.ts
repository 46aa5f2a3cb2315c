/** Reads all keys of Redis. Keys that differ only in their ids are one table for each kind. */
import type { Redis } from 'ioredis';
import { masked } from '../../../../proxy/index.ts';
import type { StorePlace } from '../kind.ts';
import { type ExpiringKey, type Row, rowsMax, type StoreReader, type Table } from '../state.ts';
import { ageJobs } from './age.ts';
import { askEach, type Command } from './ask-each.ts';
import { pairsOf } from './pairs.ts';
import { type Pending, pendingIn, type Stream } from './pending.ts';
import { type Keyspace, saveRedis } from './save.ts';
import { textOf } from './text.ts';

interface KeyType {
  readonly command: Command;
  /** Members of collections are rows of their own, so that one more is an added row. */
  content(reply: unknown): readonly Row[] | Row;
  readonly kind?: Table['kind'];
}

const plain = (value: unknown): unknown => (/^-?\d{1,15}(?:\.\d+)?$/.test(String(value)) ? Number(value) : value);
const members = (values: unknown): readonly Row[] => (values as string[]).map((value) => ({ value }));

const types: Readonly<Record<string, KeyType>> = {
  string: { command: [['get']], content: (reply) => ({ value: plain(reply) }) },
  hash: { command: [['hgetall']], content: rowsOfHash },
  set: { command: [['smembers']], content: members },
  zset: {
    command: [['zrange'], ['0', '-1', 'withscores']],
    content: (reply) => pairsOf(reply).map(([value, score]) => ({ value, score: plain(score) })),
  },
  list: { command: [['lrange'], ['0', '-1']], content: members, kind: 'queue' },
  // Its last id shows a new entry also if a script has added that, and a consumer has deleted it since.
  stream: {
    command: [['xinfo', 'stream']],
    content: (reply) => members([new Map(pairsOf(reply)).get('last-generated-id')].filter((id) => id !== '0-0')),
    kind: 'topic',
  },
};

/** A hash is a record, or, if its fields are ids, a collection. */
function rowsOfHash(reply: unknown): readonly Row[] | Row {
  const entries = pairsOf(reply).map(([field, value]) => [String(field), plain(value)] as const);
  return entries.every(([field]) => /\d/.test(field))
    ? entries.map(([field, value]) => ({ field, value }))
    : Object.fromEntries(entries);
}

function addRows(rows: Map<string, Row>, key: string, content: readonly Row[] | Row): void {
  if (!Array.isArray(content)) return void rows.set(key, content as Row);
  const equals = new Map<unknown, number>();
  for (const row of content as Row[]) {
    const member = row['field'] ?? row['value'];
    rows.set(`${key} ${member} ${equals.set(member, (equals.get(member) ?? 0) + 1).get(member)}`, row);
  }
}

interface Key {
  readonly bytes: Buffer;
  /** With its database. */
  readonly id: string;
  /** Of its table. */
  readonly name: string;
  readonly type: string;
  /** Absent: it has no time to live. */
  readonly lifeMs: number | undefined;
}

export function keyValueReader({ store, pool, isIgnored, horizonMs }: StorePlace): StoreReader {
  const clientOf = async (database: string): Promise<Redis> => (await pool({ database })).client as Redis;
  const names = new Map<string, string>();
  const shortLived = new Set<string>();
  // A key that is renewed now and then must not look new each time.
  const longLived = new Set<string>();

  /** By database, as of the last read. */
  const streams = new Map<string, readonly Stream[]>();

  async function pending(): Promise<readonly Pending[]> {
    const found = [...streams].flatMap(([database, all]) =>
      all.map(async (one) => pendingIn(await clientOf(database), one)),
    );
    return (await Promise.all(found)).flat().filter(({ table }) => !isIgnored(table));
  }

  const keyspace: Keyspace = {
    clientOf,
    async databases() {
      const found = [...(await (await clientOf('0')).info('keyspace')).matchAll(/^db(\d+):keys=(\d+)/gm)];
      if (found.some(([, , count]) => Number(count) > rowsMax)) throw new Error(`it has more than ${rowsMax} keys`);
      return found.map(([, database = '']) => database);
    },
    named(database, bytes) {
      const id = `${database} ${bytes.toString('latin1')}`;
      const name = names.get(id) ?? `${store}/${masked(textOf(bytes), ':', '*').text.replace(/\s/g, '_')}`;
      names.set(id, name);
      return { id, name };
    },
    lasts: (id, lifeMs) => lifeMs > horizonMs || longLived.has(id),
  };

  async function keysOf(client: Redis, database: string): Promise<readonly Key[]> {
    // Since Redis 7.2, this keeps reads from resetting the idle times of keys.
    await client.call('client', 'no-touch', 'on').catch(() => undefined);
    // As bytes, because a key that is no UTF-8 would not be found again.
    const named = (await client.keysBuffer('*')).flatMap((bytes) => {
      const { id, name } = keyspace.named(database, bytes);
      return isIgnored(name) ? [] : { bytes, id, name };
    });
    const keys = named.map(({ bytes }) => bytes);
    const [found, lives] = await Promise.all([askEach(client, [['type']], keys), askEach(client, [['pttl']], keys)]);
    return named.flatMap(({ bytes, id, name }, at) => {
      const [type, lifeMs] = [String(found[at]), Number(lives[at])];
      if (type === 'none' || lifeMs === -2) return [];
      return { bytes, id, name, type, lifeMs: lifeMs === -1 || type === 'stream' ? undefined : lifeMs };
    });
  }

  function isCompared({ id, name, lifeMs }: Key): boolean {
    if (lifeMs === undefined || longLived.has(id)) return true;
    if (lifeMs > horizonMs) longLived.add(id);
    else shortLived.add(name);
    return lifeMs > horizonMs;
  }

  return {
    async read() {
      const tables = new Map<string, Table & { rows: Map<string, Row> }>();
      const unread = new Map<string, string>();
      async function readKeys(
        client: Redis,
        { command, content, kind: lasting = 'rows' }: KeyType,
        keys: readonly Key[],
      ): Promise<void> {
        const replies = await askEach(
          client,
          command,
          keys.map(({ bytes }) => bytes),
        );
        for (const [at, { id, name, lifeMs }] of keys.entries()) {
          const kind = lifeMs === undefined ? lasting : 'cache';
          const table = tables.get(`${kind} ${name}`) ?? { name, kind, rows: new Map<string, Row>() };
          tables.set(`${kind} ${name}`, table);
          if (replies[at] !== null) addRows(table.rows, id, content(replies[at]));
        }
      }
      for (const database of await keyspace.databases()) {
        const client = await clientOf(database);
        const byType = Map.groupBy((await keysOf(client, database)).filter(isCompared), (key) => key.type);
        streams.set(database, byType.get('stream') ?? []);
        for (const [type, keys] of byType) {
          const known = types[type];
          if (known !== undefined) await readKeys(client, known, keys);
          else for (const { name } of keys) unread.set(name, `its type is ${type}`);
        }
      }
      const waiting = (await pending()).filter(({ isFatal }) => !isFatal);
      for (const [name, entries] of Map.groupBy(waiting, ({ table }) => table))
        tables.set(`queue ${name}`, { name, kind: 'queue', rows: new Map(entries.map(({ key }) => [key, {}])) });
      return { tables: [...tables.values()], unread: [...unread].map(([name, reason]) => ({ name, reason })) };
    },
    async expiring() {
      const found: ExpiringKey[] = [];
      for (const database of await keyspace.databases()) {
        const client = await clientOf(database);
        const keys = (await keysOf(client, database)).filter(({ lifeMs }) => lifeMs !== undefined);
        const nowMs = Date.now();
        const strings = keys.filter(({ type }) => type === 'string');
        const values = await askEach(
          client,
          [['get']],
          strings.map(({ bytes }) => bytes),
        );
        const byKey = new Map(strings.map(({ id }, at) => [id, String(values[at])]));
        for (const { id, name, lifeMs = 0 } of keys)
          found.push({ table: name, key: id, value: byKey.get(id) ?? '', endsMs: nowMs + lifeMs });
      }
      return found;
    },
    save: () => saveRedis(keyspace),
    held: pending,
    async age(rows) {
      const jobs = new Set(rows.flatMap(({ key, isJob }) => (isJob ? key : [])));
      const entries = jobs.size === 0 ? [] : (await pending()).filter(({ key }) => jobs.has(key));
      const counts = await Promise.all([ageJobs(store, keyspace, rows), ...entries.map(({ makeDue }) => makeDue())]);
      return counts.reduce((sum, count) => sum + count, 0);
    },
    notCompared: () =>
      [...shortLived].map((name) => ({ name, why: 'keys that expire within the horizon', isCache: true })),
  };
}
