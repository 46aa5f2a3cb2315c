/** Sends one command for each of thousands of keys. */
import { isUtf8 } from 'node:buffer';
import type { Redis } from 'ioredis';
import { textOf } from './text.ts';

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
    return parsed(
      (await client.callBuffer('eval', [script, keys.length, ...keys, words, before.length + 1])) as Buffer,
    );
  } catch {
    // Scripts may be forbidden.
    const [name, ...rest] = before;
    // In lower case, the library would turn a hash into an object, and decode its fields as UTF-8.
    const replies = keys.map((key) => client.callBuffer(name.toUpperCase(), [...rest, key, ...after]));
    return (await Promise.all(replies)).map(withTexts);
  }
}

/** The server's JSON has the bytes of each value as they are, and Latin-1 keeps them all. */
function parsed(json: Buffer): readonly unknown[] {
  if (isUtf8(json)) return JSON.parse(json.toString());
  return JSON.parse(json.toString('latin1'), (_, value: unknown) =>
    typeof value === 'string' ? textOf(Buffer.from(value, 'latin1')) : value,
  );
}

function withTexts(reply: unknown): unknown {
  if (Buffer.isBuffer(reply)) return textOf(reply);
  return Array.isArray(reply) ? reply.map(withTexts) : reply;
}
