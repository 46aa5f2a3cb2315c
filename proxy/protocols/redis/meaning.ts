/** The name, purpose and effect of a command. The server doesn't say which commands write, so their names must. */
import type { RequestMeaning } from '../../../core/contracts/links.ts';
import type { Effect, Purpose } from '../../../core/evidence/index.ts';
import { masked } from '../../masked.ts';
import type { RequestHead, ResponseSummary } from '../../messages/index.ts';

const setOf = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

const idle = setOf('PING ECHO INFO TIME ROLE');
const setup = setOf(
  'AUTH HELLO CLIENT SELECT COMMAND READONLY READWRITE ASKING QUIT RESET CLUSTER SCRIPT REPLCONF SENTINEL',
);
const reads = setOf(
  `GET MGET GETRANGE GETBIT BITCOUNT BITPOS STRLEN LCS EXISTS TYPE TTL PTTL EXPIRETIME PEXPIRETIME DUMP TOUCH OBJECT MEMORY
  HGET HMGET HGETALL HKEYS HVALS HLEN HEXISTS HSTRLEN HSCAN HRANDFIELD HTTL LRANGE LLEN LINDEX LPOS SMEMBERS SISMEMBER
  SMISMEMBER SCARD SSCAN SRANDMEMBER SINTER SINTERCARD SUNION SDIFF ZRANGE ZRANGEBYSCORE ZRANGEBYLEX ZREVRANGE
  ZREVRANGEBYSCORE ZREVRANGEBYLEX ZSCORE ZMSCORE ZRANK ZREVRANK ZCARD ZCOUNT ZLEXCOUNT ZSCAN ZRANDMEMBER ZDIFF ZINTER
  ZINTERCARD ZUNION XRANGE XREVRANGE XLEN XINFO XPENDING XREAD PFCOUNT GEOPOS GEODIST GEOHASH GEOSEARCH WATCH SUBSCRIBE
  PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE`,
);
/** Of the commands without a key, only these change data. */
const writesWithoutKey = setOf('EXEC FLUSHALL FLUSHDB SWAPDB EVAL EVALSHA FCALL XREADGROUP');
/** They reply with how much they changed. Others, such as INCRBY and HSET, may write and reply 0. */
const counting = setOf(
  `SETNX MSETNX HSETNX RENAMENX COPY MOVE DEL UNLINK SADD SREM SMOVE HDEL ZREM ZREMRANGEBYSCORE ZREMRANGEBYRANK
  ZREMRANGEBYLEX LREM LINSERT LPUSHX RPUSHX PFADD XACK XDEL XTRIM EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST`,
);
/** These may have written before their error or their nil. */
const opaque = /^(?:EVAL|FCALL|GETSET)|\./;
/** The first line of their reply doesn't tell whether they wrote. A module's commands have a dot. */
const untold = /^(?:SORT|GEORADIUS(?:BYMEMBER)?|GETEX|BITFIELD)$|\./;
const polls = /^(?:B?[LRZ]M?(?:POP|MOVE)|SPOP|XREAD|X(?:AUTO)?CLAIM)/;
/** Without an entry, their reply still has one text: a cursor, or the name of the stream. */
const withHeading = /^(?:XAUTOCLAIM|XREADGROUP)$/;
/** Nil, and an empty array or set. */
const nothing = setOf('_ $-1 *-1 *0 ~0');
const namedInExecMax = 8;

/** Follows the commands of one connection. */
export class Meanings {
  readonly #connection: number;
  #transactions = 0;
  /** Names of the writes since MULTI. Absent: there was none. */
  #queued: Set<string> | undefined;

  constructor(connection: number) {
    this.#connection = connection;
  }

  get isInTransaction(): boolean {
    return this.#queued !== undefined;
  }

  of({ method, path, key }: RequestHead): RequestMeaning {
    const { text, ids } = key === undefined ? { text: path, ids: [] } : masked(key, ':', '*');
    const mayWrite = key === undefined ? writesWithoutKey.has(method) : !reads.has(method) && !method.endsWith('_RO');
    const name = text === '' ? method : `${method} ${text}`;
    const purpose: Purpose = idle.has(method) ? 'idle' : setup.has(method) ? 'setup' : 'work';
    if (method === 'MULTI' && this.#queued === undefined) {
      this.#transactions += 1;
      this.#queued = new Set();
    }
    const queued = this.#queued;
    if (queued === undefined) return { name, purpose, mayWrite, ids, isPoll: polls.test(method) };
    const transaction = `${this.#connection}.${this.#transactions}`;
    if (method === 'EXEC' || method === 'DISCARD' || method === 'RESET') this.#queued = undefined;
    else if (mayWrite && queued.size < namedInExecMax) queued.add(name);
    const whole = method === 'EXEC' && queued.size > 0 ? `EXEC(${[...queued].join(', ')})` : name;
    return { name: whole, purpose, mayWrite, ids, transaction };
  }
}

/** `first` is the first line of the reply, and `texts` counts its strings that are not empty. */
export function answerTo(
  request: RequestHead,
  first: string,
  texts: number,
  failure: ResponseSummary | undefined,
): ResponseSummary {
  const isNothing = nothing.has(first) || (texts === 1 && withHeading.test(request.method));
  const effect = effectOf(request, first, isNothing || failure !== undefined);
  if (failure !== undefined) return { ...failure, effect };
  if (isNothing && polls.test(request.method)) return { status: 200, effect, purpose: 'idle' };
  // A script that finds no job may still reply with numbers, such as when to ask again.
  const isEmpty = texts === 0 && !/^:[^0]/.test(first) && (request.mayWrite !== true || opaque.test(request.method));
  return isEmpty ? { status: 200, effect, isEmpty } : { status: 200, effect };
}

function effectOf({ method, name, mayWrite, transaction }: RequestHead, first: string, isNothing: boolean): Effect {
  if (mayWrite !== true || name === 'EXEC') return 'none';
  if (transaction !== undefined && method !== 'EXEC') return isNothing ? 'none' : 'pending';
  if (isNothing) return opaque.test(method) && !first.startsWith('-NOSCRIPT') ? 'unknown' : 'none';
  if (first === ':0' && counting.has(method)) return 'none';
  return untold.test(method) ? 'unknown' : 'applied';
}
