import { expect, test } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { registers } from '../../workloads/kinds/registers.ts';
import { doubtOfBypass } from './bypass.ts';

const tenOf = (f: string, type: Operation['type']): Operation[] =>
  Array.from({ length: 10 }, (_, index) => ({ index, time: index, process: 0, f, type, value: 1 }));
const history = [...tenOf('write', 'ok'), ...tenOf('write', 'info'), ...tenOf('read', 'ok')];

function doubtAfter(target: string, clientBytes: number): string | undefined {
  const fault = { id: 'slow-1', nemesis: 'slow', targets: [target], startedAt: 0, proofs: [], facts: {} };
  return doubtOfBypass({ history, faults: [fault], workload: registers }, clientBytes);
}

test('doubts a fault of links that carried fewer bytes than there were writes', () => {
  expect(doubtAfter('client->db-1', 9)).toMatch(/slow missed them: 10 writes succeeded, .* only 9 bytes/);
});

test('counts only writes that succeeded', () => {
  expect(doubtAfter('client->db-1', 10)).toBeUndefined();
});

test.each(['db-1', 'db-1->db-2', 'client-1->db-1'])('does not doubt a fault of %s', (target) => {
  expect(doubtAfter(target, 0)).toBeUndefined();
});
