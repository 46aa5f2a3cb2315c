/** What a command is about: the key that it reads or changes. */
import type { RequestHead } from '../../messages/index.ts';

const textLength = 200;

/**
 * Commands without a key, or with too many forms to find it. Some of them carry a password, so nothing else of them may
 * be recorded.
 */
const withoutKey = new Set(
  `ACL ASKING AUTH BGREWRITEAOF BGSAVE CLIENT CLUSTER COMMAND CONFIG DBSIZE DEBUG DISCARD ECHO EXEC FAILOVER FLUSHALL FLUSHDB FUNCTION HELLO INFO KEYS
  LASTSAVE LATENCY MIGRATE MODULE MONITOR MULTI PING PSYNC PUBSUB QUIT RANDOMKEY READONLY READWRITE REPLCONF REPLICAOF RESET ROLE SAVE SCAN SCRIPT SELECT
  SENTINEL SHUTDOWN SLAVEOF SLOWLOG SWAPDB SYNC TIME UNWATCH WAIT WAITAOF`.split(/\s+/),
);
/** These have a second word that says what they do. */
const withSecondWord = new Set(
  'ACL CLIENT CLUSTER COMMAND CONFIG FUNCTION LATENCY MODULE PUBSUB SCRIPT SENTINEL SLOWLOG'.split(' '),
);
/** Where the key stands, if not directly behind the command. */
const positions: Readonly<Record<string, number>> = {
  ...{ BITOP: 2, MEMORY: 2, MSETEX: 2, OBJECT: 2, XGROUP: 2, XINFO: 2 },
  ...{ LMPOP: 2, SINTERCARD: 2, ZDIFF: 2, ZINTER: 2, ZINTERCARD: 2, ZMPOP: 2, ZUNION: 2 },
  ...{ BLMPOP: 3, BZMPOP: 3, EVAL: 3, EVAL_RO: 3, EVALSHA: 3, EVALSHA_RO: 3, FCALL: 3, FCALL_RO: 3 },
};
/** Their keys follow the word STREAMS, behind a few options. */
const streamReads = /^XREAD(?:GROUP)?$/;
const wordsBeforeStreamsMax = 12;
const scripts = /^(?:EVAL|FCALL)/;

/** The longest text of an argument that is read. */
export const argumentBytesMax = textLength;

/** How many of its first words tell what the command is about, itself included. */
export function wordsOf(command: string): number {
  const name = command.toUpperCase();
  if (name === 'CLIENT') return 3;
  if (streamReads.test(name)) return wordsBeforeStreamsMax + 2;
  if (withoutKey.has(name)) return withSecondWord.has(name) ? 2 : 1;
  return (positions[name] ?? 1) + 1;
}

export function headOf(words: readonly string[]): RequestHead {
  const method = (words[0] ?? '').toUpperCase();
  if (withoutKey.has(method))
    return { method, path: withSecondWord.has(method) ? (words[1] ?? '').toUpperCase() : '', headers: {} };
  const hasNoKeys = scripts.test(method) && words[2] === '0';
  const key = hasNoKeys ? undefined : words[positionOfKey(method, words)]?.slice(0, textLength);
  return { method, path: key ?? '', headers: {}, ...(key === undefined ? {} : { key }) };
}

function positionOfKey(method: string, words: readonly string[]): number {
  if (!streamReads.test(method)) return positions[method] ?? 1;
  // A group or a consumer may be called "streams" too.
  const from = words[1]?.toUpperCase() === 'GROUP' ? 4 : 1;
  const at = words.findIndex((word, index) => index >= from && word.toUpperCase() === 'STREAMS');
  return at === -1 ? -1 : at + 1;
}

/** After the response to this command, both sides send what they like. */
export const startsStream = (method: string): boolean => /^(?:P?SYNC|MONITOR)$/.test(method);

/** After this command the server leaves out responses, so they can't be told apart. */
export const silencesResponses = (words: readonly string[]): boolean => /^client reply (?!on)/i.test(words.join(' '));
