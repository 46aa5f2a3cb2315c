import { expect, test } from 'vitest';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import type { Operation, OperationError } from '../../../core/history/index.ts';
import { thrownError } from '../../workloads/client/thrown.ts';
import { registers } from '../../workloads/kinds/registers.ts';
import { doubtsOfReads, type ReadEvidence, readsToRepeat } from './doubtful-reads.ts';

type Read = readonly [key: string, from: number, to: number, error?: OperationError];

const kill: FaultRecord = {
  id: 'kill-1',
  nemesis: 'kill',
  targets: ['db-1'],
  startedAt: 10,
  healedAt: 20,
  proofs: [],
  facts: {},
};

function evidenceOf(...reads: readonly Read[]): ReadEvidence {
  const history = [['x', 0, 1] as Read, ...reads]
    .flatMap(([key, from, to, error], process): Omit<Operation, 'index'>[] => [
      { process, f: 'read', key, value: null, type: 'invoke', time: from },
      {
        process,
        f: 'read',
        key,
        value: 1,
        time: to,
        ...(error === undefined ? { type: 'ok' } : { type: 'fail', error }),
      },
    ])
    .sort((a, b) => a.time - b.time)
    .map((operation, index) => ({ ...operation, index }));
  return { history, faults: [kill], workload: registers };
}

const threw = thrownError('connected', 'closed state');
const threwDisconnected = thrownError('disconnected', 'closed state');
const nonsense = { code: 'unexpected-response', message: '404: (empty body)' };
const later: Read = ['x', 40, 41];

test.each<[string, ...Read[]]>([
  ['during a fault', ['x', 12, 13, threw], later],
  ['from before a fault into it', ['x', 8, 11, threw], later],
  ['from a fault until after it', ['x', 19, 25, threw], later],
  ['after its connection had ended', ['x', 30, 31, threwDisconnected], later],
])('a read that threw %s casts no doubt once its key was read again', (_, ...reads) => {
  expect(doubtsOfReads(evidenceOf(...reads))).toEqual([]);
  expect(readsToRepeat(evidenceOf(...reads))).toEqual([]);
});

test.each<[string, ...Read[]]>([
  ['before the fault', ['x', 5, 6, threw], later],
  ['after the fault', ['x', 30, 31, threw], later],
  ['if its key was never read again', ['x', 12, 13, threw], ['y', 40, 41]],
  ['if it lost its connection, and its key was never read again', ['x', 30, 31, threwDisconnected]],
  ['if the other read began before it ended', ['x', 12, 15, threw], ['x', 14, 41]],
])('a read that threw casts doubt %s, and the remark says what to do', (_, ...reads) => {
  expect(doubtsOfReads(evidenceOf(...reads))).toEqual([
    expect.stringMatching(/^1 of \d read operations .* may report lost data; .*closed state; .*refused\(/),
  ]);
});

test('a response that makes no sense casts doubt even during a fault', () => {
  expect(doubtsOfReads(evidenceOf(['x', 12, 13, nonsense], later))).toEqual([
    '1 of 3 read operations got a response that is not a result, and may report lost data; the first: unexpected-response, 404: (empty body)',
  ]);
});

test('each key is read again once, if that can clear it', () => {
  const evidence = evidenceOf(
    ['x', 12, 13, threw],
    ['x', 14, 15, threw],
    ['y', 30, 31, threw],
    ['z', 12, 13, nonsense],
  );
  expect(readsToRepeat(evidence)).toMatchObject([{ type: 'invoke', f: 'read', key: 'x' }]);
});
