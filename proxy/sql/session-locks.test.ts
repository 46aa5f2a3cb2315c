import { expect, it } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { SessionLocks } from './session-locks.ts';

const [lock, unlock] = ['SELECT pg_advisory_lock($1)', 'SELECT pg_advisory_unlock($1)'];

it.each<[readonly (string | Partial<TrafficRecord>)[], boolean]>([
  [[lock], true],
  [[{ protocol: 'mysql', path: 'SELECT GET_LOCK(?, ?)' }], true],
  [[lock, unlock], false],
  [[lock, lock, unlock], true],
  [[lock, lock, 'SELECT pg_advisory_unlock_all()'], false],
  [[lock, { path: unlock, connection: 2 }], true],
  [['SELECT pg_advisory_xact_lock($1)'], false],
  [[{ path: 'SELECT pg_try_advisory_lock($1)', isEmpty: true }], false],
  [[{ path: lock, status: 500 }], false],
  [[{ path: lock, connection: 9 }], false],
])('after %j, the node has a lock: %s', (statements, hasLock) => {
  const locks = new SessionLocks();
  const usual = { protocol: 'postgres', from: 'leader-1', connection: 1, status: 200 };
  for (const one of statements) locks.add({ ...usual, ...(typeof one === 'string' ? { path: one } : one) } as never);
  const isConnected = (connection: number): boolean => connection !== 9;
  expect([locks.of('leader-1', isConnected).length, locks.of('leader-2', isConnected)]).toEqual([Number(hasLock), []]);
});
