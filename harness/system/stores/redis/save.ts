/** Saves the keys of Redis in the harness's memory, with DUMP. */
import type { ChainableCommander, Redis } from 'ioredis';
import type { Saved } from '../state.ts';
import { askEach } from './ask-each.ts';

/** What the reader knows. */
export interface Keyspace {
  clientOf(database: string): Promise<Redis>;
  /** Those that have keys. */
  databases(): Promise<readonly string[]>;
  named(database: string, bytes: Buffer): { readonly id: string; readonly name: string };
  /** Is a key with this time to live compared? */
  lasts(id: string, lifeMs: number): boolean;
}

interface Dumped {
  readonly bytes: Buffer;
  readonly name: string;
  readonly value: Buffer;
  /** 0: it has no time to live. */
  readonly lifeMs: number;
  readonly isLasting: boolean;
  /** The consumer groups of a stream. */
  readonly groups: readonly Buffer[];
}

/** By id. */
type Dump = ReadonlyMap<string, Dumped>;

const savedMegabytesMax = 256;
const chunkSize = 1000;
const events = 'notify-keyspace-events';

async function repliesTo(commands: ChainableCommander): Promise<readonly unknown[]> {
  return ((await commands.exec()) ?? []).map(([error, reply]) => {
    if (error !== null) throw error;
    return reply;
  });
}

/** The server does nothing else during a transaction, and the library is slow with long ones. */
const inChunks = <T>(all: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(all.length / chunkSize) }, (_, at) => all.slice(at * chunkSize, (at + 1) * chunkSize));

async function dumpOf({ clientOf, named, lasts }: Keyspace, database: string): Promise<Dump> {
  const client = await clientOf(database);
  const keys = await client.keysBuffer('*');
  const values: unknown[] = [];
  for (const some of inChunks(keys))
    values.push(...(await repliesTo(some.reduce((all, key) => all.dumpBuffer(key), client.pipeline()))));
  const [types, lives] = await Promise.all([askEach(client, [['type']], keys), askEach(client, [['pttl']], keys)]);
  const dump = new Map<string, Dumped>();
  for (const [at, bytes] of keys.entries()) {
    const [value, type, life] = [values[at] as Buffer | null, types[at], Number(lives[at])];
    if (value === null || life === 0 || life === -2) continue;
    const { id, name } = named(database, bytes);
    const groups = type === 'stream' ? await groupsOf(client, bytes) : [];
    const isLasting = life < 0 || type === 'stream' || lasts(id, life);
    dump.set(id, { bytes, name, value, lifeMs: Math.max(0, life), isLasting, groups });
  }
  return dump;
}

/** The library gives each group as a list or as an object, by its version. */
async function groupsOf(client: Redis, key: Buffer): Promise<readonly Buffer[]> {
  const groups = (await client.callBuffer('xinfo', 'groups', key)) as (Buffer[] | { name: Buffer })[];
  return groups.map((group) => (Array.isArray(group) ? (group[1] as Buffer) : group.name));
}

/**
 * A key that was about to expire is not put back: it may be a lock that a poller held for a moment. If such a key has
 * changed, or is new, it is deleted, as if it had expired: it may cache a row that is restored.
 */
function undo(commands: ChainableCommander, was: Dumped | undefined, is: Dumped | undefined): void {
  const { bytes } = (was ?? is) as Dumped;
  if (was !== undefined && is?.value.equals(was.value)) {
    if (was.isLasting && was.lifeMs > 0) commands.pexpire(bytes, was.lifeMs);
    else if (was.isLasting && is.lifeMs > 0) commands.persist(bytes);
    else if (is.isLasting && !was.isLasting) commands.pexpire(bytes, was.lifeMs);
    return;
  }
  if (was?.isLasting) commands.restore(bytes, was.lifeMs, was.value, 'REPLACE');
  else if (is !== undefined) commands.del(bytes);
  // A consumer creates its group once, and fails without it.
  for (const group of is?.groups ?? [])
    if (!was?.groups.some((known) => known.equals(group))) commands.xgroup('CREATE', bytes, group, '$', 'MKSTREAM');
}

/** It may be renamed, or forbidden by an ACL. The server says so when it queues a command, and DISCARD drops it. */
async function acceptsRestore(client: Redis): Promise<boolean> {
  const replies = await client.pipeline().call('multi').call('restore', 'key', 0, '').call('discard').exec();
  return replies?.every(([error]) => error === null) === true;
}

export async function saveRedis(keyspace: Keyspace): Promise<Saved> {
  const { clientOf, databases } = keyspace;
  const info = await (await clientOf('0')).info();
  if (/^role:slave/m.test(info)) throw new Error('it is a replica');
  if (/^cluster_enabled:1/m.test(info)) throw new Error('it is a node of a cluster');
  if (!(await acceptsRestore(await clientOf('0')))) throw new Error('it refuses RESTORE');
  if (Number(/^used_memory:(\d+)/m.exec(info)?.[1]) > savedMegabytesMax * 2 ** 20)
    throw new Error(`it has more than ${savedMegabytesMax} MB`);
  const saved = new Map<string, Dump>();
  for (const database of await databases()) saved.set(database, await dumpOf(keyspace, database));
  return {
    async restore(isKept) {
      for (const database of new Set([...saved.keys(), ...(await databases())])) {
        const [client, was, is] = [await clientOf(database), saved.get(database), await dumpOf(keyspace, database)];
        // CONFIG may be forbidden.
        const setting = await client.call('config', 'get', events).catch(() => []);
        const published = Object.values(setting as object)
          .flat()
          .at(-1) as string | undefined;
        for (const some of inChunks([...new Map([...(was ?? []), ...is])])) {
          // In a transaction, so that no subscriber hears of it, and no blocked consumer finds its stream gone.
          const commands = client.multi();
          if (published) commands.config('SET', events, '');
          for (const [id, { name }] of some) if (!isKept(name)) undo(commands, was?.get(id), is.get(id));
          if (published) commands.config('SET', events, published);
          await repliesTo(commands);
        }
      }
    },
    discard: async () => undefined,
  };
}
