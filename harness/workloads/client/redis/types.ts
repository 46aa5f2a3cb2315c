/** What people write to use Redis in their targets. */

/** How the built-in client finds Redis and logs in. */
export interface RedisOptions {
  readonly username?: string;
  readonly password?: string;
  /** The number of the database. Default: 0. */
  readonly db?: number;
  /**
   * Clients ask the Sentinels, which are the nodes of this role, for the primary with this name. Absent: each client
   * has a node of its own.
   */
  readonly sentinel?: { readonly role: string; readonly name: string };
}

export type Part = string | number | Buffer;

/** A command and its arguments: `['set', 'key', 1]`. */
export type Command = readonly [name: string, ...parts: readonly Part[]];

/** The commands that programs use most. `call` sends any other. */
type CommandName =
  | 'append'
  | 'blpop'
  | 'bitcount'
  | 'brpop'
  | 'decr'
  | 'decrby'
  | 'del'
  | 'eval'
  | 'evalsha'
  | 'exists'
  | 'expire'
  | 'fcall'
  | 'get'
  | 'getbit'
  | 'getdel'
  | 'getex'
  | 'getrange'
  | 'hdel'
  | 'hexists'
  | 'hget'
  | 'hgetall'
  | 'hincrby'
  | 'hkeys'
  | 'hlen'
  | 'hmget'
  | 'hset'
  | 'hsetnx'
  | 'hvals'
  | 'incr'
  | 'incrby'
  | 'keys'
  | 'lindex'
  | 'linsert'
  | 'llen'
  | 'lmove'
  | 'lpop'
  | 'lpush'
  | 'lrange'
  | 'lrem'
  | 'lset'
  | 'ltrim'
  | 'mget'
  | 'mset'
  | 'msetnx'
  | 'persist'
  | 'pexpire'
  | 'ping'
  | 'publish'
  | 'rename'
  | 'rpop'
  | 'rpush'
  | 'sadd'
  | 'scard'
  | 'sdiff'
  | 'set'
  | 'setbit'
  | 'setex'
  | 'setnx'
  | 'sinter'
  | 'sismember'
  | 'smembers'
  | 'smove'
  | 'spop'
  | 'srem'
  | 'strlen'
  | 'sunion'
  | 'ttl'
  | 'type'
  | 'unlink'
  | 'unwatch'
  | 'wait'
  | 'waitaof'
  | 'watch'
  | 'xack'
  | 'xadd'
  | 'xlen'
  | 'xrange'
  | 'xread'
  | 'xreadgroup'
  | 'zadd'
  | 'zcard'
  | 'zincrby'
  | 'zrange'
  | 'zrem'
  | 'zscore';

/** Each command has replies of its own kind. */
type Reply = ReturnType<typeof JSON.parse>;

/**
 * One connection to a server: `redis.set('key', 1)`. It belongs to one client, which performs one operation at a time.
 */
export type Redis = Readonly<Record<CommandName, (...parts: readonly Part[]) => Promise<Reply>>> & {
  /** Sends any command. */
  call(...command: Command): Promise<Reply>;
  /**
   * Sends a transaction, `redis.multi(['incr', 'a'], ['incr', 'b'])`, and returns the replies, or `null` if a watched
   * key had changed.
   */
  multi(...commands: readonly Command[]): Promise<readonly Reply[] | null>;
};
