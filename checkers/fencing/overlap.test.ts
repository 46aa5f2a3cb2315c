import { describe, expect, it } from 'vitest';
import type { FaultRecord, SignalSample } from '../../core/evidence/index.ts';
import { clausesOf, evidenceOf } from '../test-support/evidence.ts';
import { checkFencing } from './index.ts';

const second = 1e9;

/**
 * A node was asked whether it leads, and responded that it leads under this token. It did so at some time between
 * request and response.
 */
const claim = (node: string, token: number, askedAt: number, answeredAt: number, scope = 'orders'): SignalSample => ({
  time: askedAt,
  answeredAt,
  node,
  name: 'leading_token',
  labels: { scope },
  value: token,
});

const clausesFor = (signals: readonly SignalSample[], faults: readonly FaultRecord[] = []): readonly string[] =>
  clausesOf(checkFencing(evidenceOf({ signals, faults })));

describe('overlapping leases', () => {
  it('are reported when a node still leads after its successor answered that it leads', () => {
    const result = checkFencing(
      evidenceOf({
        signals: [
          claim('order-1', 3, 0, 1),
          claim('order-2', 4, 5 * second, 6 * second),
          claim('order-1', 3, 7 * second, 8 * second),
        ],
      }),
    );
    expect(result.verdict).toBe('invalid');
    expect(result.summary).toContain(
      'order-1 still led scope orders under token 3 when it was asked, 1000 ms after order-2',
    );
  });

  it('are not reported when the old leader was asked before the successor answered, since it may have led first', () => {
    expect(
      clausesFor([claim('order-2', 4, 5 * second, 6 * second), claim('order-1', 3, 6 * second - 1, 9 * second)]),
    ).toEqual([]);
  });

  it('are not reported across scopes, under the same token, or for one node', () => {
    const successor = claim('order-2', 4, 5 * second, 6 * second);
    expect(clausesFor([successor, claim('inventory-1', 3, 7 * second, 8 * second, 'consumer')])).toEqual([]);
    expect(clausesFor([successor, claim('order-1', 4, 7 * second, 8 * second)])).toEqual([]);
    expect(clausesFor([successor, claim('order-2', 3, 7 * second, 8 * second)])).toEqual([]);
  });

  it('are not reported for a node that does not lead, or for samples without the time of their answer', () => {
    const successor = claim('order-2', 4, 5 * second, 6 * second);
    expect(clausesFor([successor, claim('order-1', 0, 7 * second, 8 * second)])).toEqual([]);
    const { answeredAt: _, ...undated } = successor;
    expect(clausesFor([undated, claim('order-1', 3, 7 * second, 8 * second)])).toEqual([]);
  });

  it('are not reported when a fault changed the rate of monotonic clocks, but are when it changed only wall clocks', () => {
    const signals = [claim('order-2', 4, 5 * second, 6 * second), claim('order-1', 3, 7 * second, 8 * second)];
    const skew = (facts: FaultRecord['facts']): FaultRecord => ({
      id: 'clock-skew-1',
      nemesis: 'clock-skew',
      targets: ['order-1'],
      startedAt: 0,
      healedAt: 9 * second,
      proofs: [],
      facts,
    });
    const rightClock = { nodes: ['order-1'], durationMs: 1000, offsetMs: 0, wallRate: 1, monotonicRate: 1 };
    expect(clausesFor(signals, [skew({ ...rightClock, monotonicRate: 0.5 })])).toEqual([]);
    expect(clausesFor(signals, [skew({ ...rightClock, wallRate: 0.02, offsetMs: -20_000 })])).toEqual([
      'lease-overlap',
    ]);
    // A fault that failed half-way has not recorded which clocks it had changed.
    expect(clausesFor(signals, [skew({})])).toEqual([]);
  });
});
