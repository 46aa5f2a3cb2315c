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
  [['SELECT pg_advisory_lock_shared($1)'], true],
  [['SELECT pg_try_advisory_lock_shared($1)', 'SELECT pg_advisory_unlock_shared($1)'], false],
  [[lock, 'SELECT pg_advisory_lock_shared($1)', unlock], true],
  [['SELECT pg_advisory_lock(1), pg_advisory_lock(2)', unlock], true],
  [[lock, lock, { method: 'DISCARD', path: 'discard all', purpose: 'setup' }], false],
  [[lock, { method: 'DISCARD', path: 'DISCARD PLANS', purpose: 'setup' }], true],
  [[lock, { method: 'DISCARD', path: 'DISCARD ALL', purpose: 'setup', status: 500 }], true],
  [[lock, { path: 'SELECT pg_advisory_unlock_all()', isEmpty: true }], false],
  [[lock, { method: 'PREPARE', path: 'SELECT pg_advisory_unlock_all()', purpose: 'setup' }], true],
  [[lock, { protocol: 'mysql', method: 'RESET_CONNECTION', path: '', purpose: 'setup' }], false],
  [[lock, { protocol: 'mysql', method: 'CHANGE_USER', path: '', purpose: 'setup' }], false],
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
