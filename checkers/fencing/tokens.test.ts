import { describe, expect, it } from 'vitest';
import { clausesOf, logOf } from '../test-support/evidence.ts';
import { evidenceFrom, faultWith, golden } from '../test-support/leader-change.ts';
import { checkFencing } from './index.ts';

describe('fencing, tokens', () => {
  it('is violated when two leaders were elected under one token', () => {
    const logs = [
      ...golden.logs,
      logOf('order-3', 'leader.elected', { scope: 'orders', token: 6, holder: 'order-3' }, 3),
    ];
    const result = checkFencing(evidenceFrom({ logs }));
    expect(result.verdict).toBe('invalid');
    expect(clausesOf(result)).toEqual(['token-unique']);
    expect(result.evidence[0]?.logLines).toHaveLength(2);
  });

  it('is violated when one holder was given the same token twice', () => {
    const logs = [
      ...golden.logs,
      logOf('order-2', 'leader.elected', { scope: 'orders', token: 6, holder: 'order-2' }, 3),
    ];
    expect(clausesOf(checkFencing(evidenceFrom({ logs })))).toEqual(['token-unique']);
  });

  it('counts an election once when other nodes log it too, but finds a log line that contradicts the others', () => {
    const reported = (node: string, holder: string) =>
      logOf(node, 'leader.elected', { scope: 'orders', token: 6, holder }, 3);
    const byOthers = ['replica-1', 'order-3', 'order-3'].map((node, at) => ({
      ...reported(node, 'order-2'),
      wallMs: 3 + at,
    }));
    expect(checkFencing(evidenceFrom({ logs: [...golden.logs, ...byOthers] })).verdict).toBe('valid');
    expect(checkFencing(evidenceFrom({ logs: [...byOthers, ...golden.logs] })).verdict).toBe('valid');
    expect(
      clausesOf(checkFencing(evidenceFrom({ logs: [...byOthers, ...golden.logs, reported('order-2', 'order-2')] }))),
    ).toEqual(['token-unique']);
    expect(clausesOf(checkFencing(evidenceFrom({ logs: [...golden.logs, reported('order-1', 'order-3')] })))).toEqual([
      'token-unique',
    ]);
  });

  it('is violated when the successor leads under the token of the leader it replaced', () => {
    const result = checkFencing(evidenceFrom({ faults: faultWith({ newToken: 5 }) }));
    expect(clausesOf(result)).toEqual(['token-unique']);
    expect(result.evidence[0]?.summary).toContain('order-1');
  });

  it('compares tokens only within their scope', () => {
    const logs = [
      ...golden.logs,
      logOf('payment-1', 'leader.elected', { scope: 'consumer', token: 6, holder: 'payment-1' }, 3),
    ];
    expect(checkFencing(evidenceFrom({ logs })).verdict).toBe('valid');
  });

  it('does not order elections on different nodes by their clocks or by the order of collection', () => {
    const logs = [...golden.logs].reverse();
    expect(checkFencing(evidenceFrom({ logs })).verdict).toBe('valid');
  });
});
