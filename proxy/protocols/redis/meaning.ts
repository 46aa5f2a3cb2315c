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
  PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE DIGEST SUBSTR HPTTL HEXPIRETIME HPEXPIRETIME ARCOUNT ARGET
  ARGETRANGE ARGREP ARINFO ARLASTITEMS ARLEN ARMGET ARNEXT AROP ARSCAN VCARD VDIM VEMB VGETATTR VINFO VISMEMBER VLINKS
  VRANDMEMBER VRANGE VSIM`,
);
/** Of the commands without a key, only these change data. */
const writesWithoutKey = setOf('EXEC FLUSHALL FLUSHDB SWAPDB EVAL EVALSHA FCALL XREADGROUP');
/** They reply with how much they changed. Others, such as INCRBY and HSET, may write and reply 0. */
const counting = setOf(
  `SETNX MSETNX HSETNX RENAMENX COPY MOVE DEL UNLINK SADD SREM SMOVE HDEL ZREM ZREMRANGEBYSCORE ZREMRANGEBYRANK
  ZREMRANGEBYLEX LREM LINSERT LPUSHX RPUSHX PFADD XACK XDEL XTRIM EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST DELEX DELIFEQ
  MSETEX HSETEX XNACK ARDEL ARDELRANGE VREM VSETATTR`,
);
/** These may have written before their error or their nil. */
const opaque = /^(?:EVAL|FCALL|GETSET)|\./;
/** The first line of their reply doesn't tell whether they wrote. Many reply with a code for each field or entry. */
const untold = setOf(
  `SORT GEORADIUS GEORADIUSBYMEMBER GETEX BITFIELD INCREX HGETEX HGETDEL HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HPERSIST
  XACKDEL XDELEX`,
);
const polls = /^(?:B?[LRZ]M?(?:POP|MOVE)|SPOP|XREAD|X(?:AUTO)?CLAIM)/;
/** Without an entry, their reply still has one text: a cursor, or the name of the stream. */
const withHeading = /^(?:XAUTOCLAIM|XREADGROUP)$/;
/** Nil, and an empty array or set. */
const nothing = setOf('_ $-1 *-1 *0 ~0');
const namedInExecMax = 8;

/** What `EVAL`, `EVALSHA` or `FCALL` runs. */
export interface Script {
  /** Such as `sha1:930269f3` or `function:reserve`. */
  readonly label: string;
  readonly shape: string;
}

/** The writes since MULTI, as they were sent, and the labels of the scripts among them. */
interface Queued {
  readonly writes: Set<string>;
  readonly labels: Set<string>;
}

/** One key often has several scripts, such as one that takes a job and one that finishes it. */
function namesOf(sent: readonly string[], labels: readonly string[], isExec = false): RequestMeaning {
  const joined = (all: readonly string[]): string => (isExec ? `EXEC(${[...new Set(all)].join(', ')})` : all.join());
  if (labels.length === 0) return { name: joined(sent) };
  const name = joined(sent.map((one) => one.replace(/^EVALSHA/, 'EVAL')));
  return { name: [name, ...labels.map((label) => `(${label})`)].join(' '), alias: joined(sent) };
}

/** Follows the commands of one connection. */
export class Meanings {
  readonly #connection: number;
  #transactions = 0;
  /** Absent: there was no MULTI. */
  #queued: Queued | undefined;

  constructor(connection: number) {
    this.#connection = connection;
  }

  get isInTransaction(): boolean {
    return this.#queued !== undefined;
  }

  of({ method, path, key }: RequestHead, script: Script | undefined): RequestMeaning {
    const { text, ids } = key === undefined ? { text: path, ids: [] } : masked(key, ':', '*');
    const mayWrite = key === undefined ? writesWithoutKey.has(method) : !reads.has(method) && !method.endsWith('_RO');
    const sent = text === '' ? method : `${method} ${text}`;
    const purpose: Purpose = idle.has(method) ? 'idle' : setup.has(method) ? 'setup' : 'work';
    const names = namesOf([sent], script ? [script.label] : []);
    const meaning = { ...names, ...(script && { shape: script.shape }), purpose, mayWrite, ids };
    if (method === 'MULTI' && this.#queued === undefined) {
      this.#transactions += 1;
      this.#queued = { writes: new Set(), labels: new Set() };
    }
    if (this.#queued === undefined) return { ...meaning, isPoll: polls.test(method) };
    const { writes, labels } = this.#queued;
    if (method === 'EXEC' || method === 'DISCARD' || method === 'RESET') this.#queued = undefined;
    else if (mayWrite && writes.size < namedInExecMax) {
      writes.add(sent);
      if (script && labels.size < namedInExecMax) labels.add(script.label);
    }
    const ofExec = method === 'EXEC' && writes.size > 0 && namesOf([...writes], [...labels], true);
    return { ...meaning, ...ofExec, transaction: `${this.#connection}.${this.#transactions}` };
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
  // The client goes on to send the script's text, and that request is the one that does the work.
  if (failure?.problem === 'NOSCRIPT') return { ...failure, effect, purpose: 'setup' };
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
  if ((first === ':0' || first === ':-1') && counting.has(method)) return 'none';
  // SET … GET replies with the old value, whether or not its condition was met. A module's commands have a dot.
  return untold.has(method) || (method === 'SET' && first !== '+OK') || method.includes('.') ? 'unknown' : 'applied';
}
