import { describe, expect, it } from 'vitest';
import { type Conversation, itKeepsTheLawsOfReaders, readAll } from '../../messages/test-support/conversation.ts';
import { createReader } from './index.ts';

const encoded = (command: string): Buffer => {
  const words = command.split(' ');
  return Buffer.from(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
};
const talk = (steps: readonly (readonly string[])[]): Conversation =>
  steps.flatMap(([command = '', reply]) => [
    { side: 'fromCaller' as const, bytes: encoded(command) },
    { side: 'fromCallee' as const, bytes: Buffer.from(`${reply}\r\n`) },
  ]);
const found = (steps: readonly (readonly string[])[]) =>
  readAll(createReader({ connection: 7 }), talk(steps)).requests.map(({ head, answer }) => ({ ...head, ...answer }));

const single = [
  ['AUTH secret', '+OK', 'AUTH', 'setup', 'none'],
  ['PING', '+PONG', 'PING', 'idle', 'none'],
  ['GET cart:17', '$1\r\na', 'GET cart:*', 'work', 'none'],
  ['SET cart:17:items a', '+OK', 'SET cart:*:items', 'work', 'applied'],
  ['SET lock a NX', '$-1', 'SET lock', 'work', 'none'],
  ['INCRBY n -1', ':0', 'INCRBY n', 'work', 'applied'],
  ['SETNX n 1', ':0', 'SETNX n', 'work', 'none'],
  ['DELEX lock IFEQ a', ':0', 'DELEX lock', 'work', 'none'],
  ['DELEX lock IFEQ a', ':1', 'DELEX lock', 'work', 'applied'],
  ['DELIFEQ lock a', ':0', 'DELIFEQ lock', 'work', 'none'],
  ['MSETEX 1 lock a NX', ':0', 'MSETEX lock', 'work', 'none'],
  ['HSETEX job FXX FIELDS 1 a b', ':0', 'HSETEX job', 'work', 'none'],
  ['XNACK paid billing FAIL IDS 1 7-0', ':0', 'XNACK paid', 'work', 'none'],
  ['LINSERT jobs BEFORE a b', ':-1', 'LINSERT jobs', 'work', 'none'],
  ['XACKDEL paid billing IDS 1 7-0', '*1\r\n:-1', 'XACKDEL paid', 'work', 'unknown'],
  ['HPEXPIRE job 5 FIELDS 1 a', '*1\r\n:-2', 'HPEXPIRE job', 'work', 'unknown'],
  ['SET lock a NX GET', '$1\r\nb', 'SET lock', 'work', 'unknown'],
  ['DIGEST lock', '$1\r\nf', 'DIGEST lock', 'work', 'none'],
  ['LPUSH n 1', '-WRONGTYPE no', 'LPUSH n', 'work', 'none'],
  ['EVAL return(1) 1 n', '-ERR in line 3', 'EVAL n (sha1:930269f3)', 'work', 'unknown'],
  ['EVAL return(1) 1 n', '*0', 'EVAL n (sha1:930269f3)', 'work', 'unknown'],
  ['EVALSHA A1 1 n', '-NOSCRIPT No matching script', 'EVAL n (sha1:a1)', 'setup', 'none'],
  ['EVALSHA_RO a1 1 n', ':1', 'EVAL_RO n (sha1:a1)', 'work', 'none'],
  ['FCALL reserve 1 n', ':1', 'FCALL n (function:reserve)', 'work', 'applied'],
  ['ZREMRANGEBYSCORE due 0 5', ':0', 'ZREMRANGEBYSCORE due', 'work', 'none'],
  ['ZPOPMIN due', '*0', 'ZPOPMIN due', 'idle', 'none'],
  ['LMOVE jobs taken LEFT LEFT', '$-1', 'LMOVE jobs', 'idle', 'none'],
  ['XAUTOCLAIM paid billing c 9 0', '*3\r\n+0-0\r\n*0\r\n*0', 'XAUTOCLAIM paid', 'idle', 'none'],
  ['XAUTOCLAIM paid billing c 9 0', '*2\r\n+0-0\r\n*1\r\n+7-0', 'XAUTOCLAIM paid', 'work', 'applied'],
  ['XREADGROUP GROUP billing c STREAMS paid 0', '*1\r\n*2\r\n+paid\r\n*0', 'XREADGROUP paid', 'idle', 'none'],
  ['SENTINEL master shop', '*1\r\n+a', 'SENTINEL MASTER', 'setup', 'none'],
  ['BRPOP jobs 1', '*-1', 'BRPOP jobs', 'idle', 'none'],
  ['XREADGROUP GROUP streams c COUNT 1 STREAMS paid >', '*2\r\n+paid\r\n+7-0', 'XREADGROUP paid', 'work', 'applied'],
  ['XREAD BLOCK 5 STREAMS paid $', '_', 'XREAD paid', 'idle', 'none'],
];
const transaction = [
  ['MULTI', '+OK'],
  ['INCR n', '+QUEUED'],
  ['GET n', '+QUEUED'],
  ['EXEC', '*2\r\n:1\r\n:1'],
];

describe('the meaning of commands', () => {
  it.each(single)('%s with the reply %j is %s: %s, %s', (command, reply, name, purpose, effect) => {
    expect(found([[command, reply]])).toMatchObject([{ name, purpose, effect }]);
  });

  it.each([
    ['EVALSHA a1 1 jobs', '*4\r\n:0\r\n:0\r\n:0\r\n:1798', true],
    ['EVALSHA a1 1 jobs', ':0', true],
    ['LRANGE jobs 0 -1', '*0', true],
    ['EVALSHA a1 1 jobs', '*2\r\n*1\r\n$4\r\njob7\r\n:0', undefined],
    ['EVALSHA a1 1 jobs', ':2', undefined],
    ['HSET workers beat 1', ':0', undefined],
  ])('%s with the reply %j is empty: %s', (command, reply, isEmpty) => {
    expect(found([[command, reply]])[0]?.isEmpty).toBe(isEmpty);
  });

  it('tells scripts apart, whether they come as text or as its SHA-1', () => {
    const scripts = [
      'EVAL return(1) 1 n',
      'EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 1 n',
      'EVAL return(2) 1 n',
    ];
    const [text, digest, other] = found(scripts.map((command) => [command, ':1']));
    expect(digest).toMatchObject({ name: text?.name, shape: text?.shape, alias: 'EVALSHA n' });
    expect([other?.name === text?.name, other?.shape === text?.shape]).toEqual([false, false]);
  });

  it('names a transaction by its scripts, however they come', () => {
    const queued = ['MULTI', 'EVAL return(1) 1 n', 'EVALSHA b2 1 n', 'EXEC'];
    expect(found(queued.map((command) => [command, '+OK'])).at(-1)).toMatchObject({
      name: 'EXEC(EVAL n) (sha1:930269f3) (sha1:b2)',
      alias: 'EXEC(EVAL n, EVALSHA n)',
    });
  });

  it('has the key of a stream that is read', () => {
    expect(found(single.slice(-2)).map(({ key }) => key)).toEqual(['paid', 'paid']);
  });

  it('is pending until EXEC, which is applied only if something was', () => {
    const empty = [transaction[0] ?? [], ['EXEC', '*0']];
    expect(
      found([...transaction, ...empty, ['INCR n', ':2']]).map((one) => [one.name, one.effect, one.transaction]),
    ).toEqual([
      ['MULTI', 'none', '7.1'],
      ['INCR n', 'pending', '7.1'],
      ['GET n', 'none', '7.1'],
      ['EXEC(INCR n)', 'applied', '7.1'],
      ['MULTI', 'none', '7.2'],
      ['EXEC', 'none', '7.2'],
      ['INCR n', 'applied', undefined],
    ]);
  });

  itKeepsTheLawsOfReaders(createReader, { 'talk with Redis': talk([...single, ...transaction]) });
});
