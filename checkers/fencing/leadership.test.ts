import { expect, it } from 'vitest';
import type { FaultRecord, SignalSample } from '../../core/evidence/index.ts';
import { checkLeadership } from './leadership.ts';

const second = 1e9;
const fault = (from: number, to: number): FaultRecord => ({
  id: 'kill-1',
  nemesis: 'kill',
  targets: ['order-1'],
  startedAt: from * second,
  healedAt: to * second,
  proofs: [],
  facts: {},
});
/** Nodes are asked twice a second. `tokenAt` returns the token under which one of them leads. */
const sampled = (seconds: number, tokenAt: (second: number) => number): readonly SignalSample[] =>
  Array.from({ length: seconds * 2 }, (_, at) => ({
    time: (at * second) / 2,
    node: 'order-1',
    name: 'leading_token',
    labels: { scope: 'orders' },
    value: tokenAt(at / 2),
  }));

it('is valid when leaders change under faults, and now and then on a busy machine', () => {
  const signals = sampled(3600, (at) => 1 + (at > 32 ? 1 : 0) + (at > 35 ? 1 : 0) + Math.floor(at / 900));
  const result = checkLeadership({ signals, faults: [fault(30, 33)] });
  expect(result).toMatchObject({ verdict: 'valid', examined: { changes: 5, changesWithoutFault: 3 } });
});

it('is unknown when the leader changes again and again without a fault', () => {
  const signals = sampled(20, (at) => 1 + Math.floor(at / 2));
  const result = checkLeadership({ signals, faults: [fault(8, 12)] });
  expect(result.verdict).toBe('unknown');
  expect(result.summary).toContain('The leader of orders changed 4 times in 11 s without a fault.');
});

it('is unknown when no node says that it leads', () => {
  expect(checkLeadership({ signals: sampled(20, () => 0), faults: [] }).verdict).toBe('unknown');
});
