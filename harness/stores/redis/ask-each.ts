/** Sends one command for each of thousands of keys. */
import type { Redis } from 'ioredis';

/** The words before the key, and those after it. */
export type Command = readonly [before: readonly [string, ...string[]], after?: readonly string[]];

/** The client takes much longer for many replies than for one text. JSON has no empty list here, so that is null. */
const script = `local command, place, replies = cjson.decode(ARGV[1]), tonumber(ARGV[2]), {}
  for at, key in ipairs(KEYS) do
    command[place] = key
    local reply = redis.call(unpack(command))
    if type(reply) == 'table' then reply = reply.ok or (#reply > 0 and reply) end
    replies[at] = reply or cjson.null
  end
  return cjson.encode(replies)`;

/** Null: the key is gone. */
export async function askEach(
  client: Redis,
  [before, after = []]: Command,
  keys: readonly Buffer[],
): Promise<readonly unknown[]> {
  if (keys.length === 0) return [];
  const words = JSON.stringify([...before, '', ...after]);
  try {
    return JSON.parse(String(await client.call('eval', [script, keys.length, ...keys, words, before.length + 1])));
  } catch {
    // Scripts may be forbidden.
    const [name, ...rest] = before;
    return Promise.all(keys.map((key) => client.call(name, [...rest, key, ...after])));
  }
}
