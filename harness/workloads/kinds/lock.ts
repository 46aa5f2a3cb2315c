/**
 * Clients acquire a lock, use what it protects, and release it. A lock that gives fencing tokens may be lost while its
 * holder still believes in it, but what it protects must then refuse the older token.
 */
import { refused } from '../client/index.ts';
import { type LastOutcome, workloadFrom } from './define.ts';
import type { NextOperation } from './next-operation.ts';
import { wholeNumberIn } from './results.ts';

const key = 'lock';

/** `null`: the lock gives no tokens. */
function tokenIn(answer: unknown): number | null {
  if (answer === false) throw refused('another client holds the lock');
  return answer === undefined || answer === null || answer === true ? null : wholeNumberIn(answer);
}

function following(last: LastOutcome | undefined): NextOperation {
  const holds = last?.type === 'ok' && last.f === 'acquire';
  if (holds) return { f: 'use', key, value: last.value };
  return last?.f === 'use' ? { f: 'release', key, value: last.value } : { f: 'acquire', key };
}

export const lock = workloadFrom({
  name: 'lock',
  description: 'Acquires a lock, uses what it protects, and releases it, with fencing tokens if the lock has them.',
  checkers: ['lock', 'availability', 'latency', 'stats'],
  rate: 100,
  clients: 5,
  operations: {
    acquire: { result: tokenIn },
    /** Changes what the lock protects. It gets the token, and is refused if a newer one was there. */
    use: {},
    release: {},
  },
  next: ({ last }) => following(last),
});
