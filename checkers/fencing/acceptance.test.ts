import { describe, expect, it } from 'vitest';
import { clausesOf, evidenceOf, logOf } from '../test-support/evidence.ts';
import {
  acceptedNow,
  changeCalls,
  evidenceFrom,
  golden,
  isStale,
  key,
  staleAt,
  times,
  toEveryReplica,
} from '../test-support/leader-change.ts';
import { checkFencing, fencing } from './index.ts';

describe('fencing, what replicas accept', () => {
  it('is violated when one replica accepts the stale write, and names replica, key and both tokens', () => {
    const calls = changeCalls(golden.calls, staleAt('replica-2'), acceptedNow);
    const result = checkFencing(evidenceFrom({ calls }));
    expect(result.verdict).toBe('invalid');
    expect(clausesOf(result)).toEqual(['stale-write-accepted']);
    expect(result.evidence[0]?.data).toMatchObject({
      replica: 'replica-2',
      key,
      token: 5,
      higherToken: 6,
      from: 'order-1',
    });
    expect(result.summary).toMatch(/replica-2 .*order\/a.*token 5.*token 6/);
  });

  it('remembers the highest token after a replica acknowledged a lower one', () => {
    const again = changeCalls(golden.calls.filter(isStale), staleAt('replica-2'), acceptedNow).map((call) => ({
      ...call,
      at: 3000,
      answeredAt: 3010,
    }));
    const calls = [...changeCalls(golden.calls, staleAt('replica-2'), acceptedNow), ...again];
    const result = checkFencing(evidenceFrom({ calls }));
    expect(result.evidence.filter(({ data }) => data?.['clause'] === 'stale-write-accepted')).toHaveLength(2);
  });

  it('orders requests by their times, not by their positions in the file', () => {
    const calls = changeCalls(golden.calls, staleAt('replica-2'), acceptedNow);
    const result = checkFencing(evidenceFrom({ calls: [...calls].reverse() }));
    expect(clausesOf(result)).toEqual(['stale-write-accepted']);
    expect(result.evidence[0]?.data).toMatchObject({ token: 5, higherToken: 6, storedAt: times.fenced });
    expect(checkFencing(evidenceFrom({ calls: [...golden.calls].reverse() })).verdict).toBe('valid');
  });

  it('is violated by an accepted write even if the response was cut off', () => {
    const calls = changeCalls(golden.calls, staleAt('replica-2'), (call) => {
      const { answeredAt: _, ...rest } = acceptedNow(call);
      return rest;
    });
    expect(clausesOf(checkFencing(evidenceFrom({ calls })))).toEqual(['stale-write-accepted']);
  });

  it('is violated by a stale write even if no leader was paused', () => {
    const calls = changeCalls(golden.calls, staleAt('replica-2'), acceptedNow);
    const evidence = evidenceFrom({ calls, faults: [], nemeses: ['kill'] });
    expect(fencing.applies?.(evidence)).toBe(false);
    expect(checkFencing(evidence).verdict).toBe('invalid');
  });

  it('also reports the quorum when a fenced quorum acknowledges the stale write', () => {
    const calls = changeCalls(golden.calls, (call) => isStale(call) && call.to !== 'replica-3', acceptedNow);
    const result = checkFencing(evidenceFrom({ calls }));
    expect(clausesOf(result)).toEqual(['stale-write-accepted', 'stale-write-acknowledged']);
    const quorum = result.evidence.find(({ data }) => data?.['clause'] === 'stale-write-acknowledged');
    expect(quorum?.data).toMatchObject({ key, token: 5, higherTokens: { 'replica-1': 6, 'replica-2': 6 }, quorum: 2 });
  });

  it('does not count two different stale writes as one quorum', () => {
    const calls = changeCalls(
      golden.calls,
      (call) => isStale(call) && call.to !== 'replica-3',
      (call) => ({ ...acceptedNow(call), digest: `stale-${call.to}` }),
    );
    expect(clausesOf(checkFencing(evidenceFrom({ calls })))).toEqual(['stale-write-accepted']);
  });

  it('is violated when a replica forgets a token: it raises its token from a lower one than it had acknowledged', () => {
    const calls = [
      ...golden.calls,
      {
        kind: 'replica-write',
        from: 'order-3',
        to: 'replica-1',
        token: 7,
        key: 'order/b',
        digest: 'third',
        at: 3000,
        answeredAt: 3010,
        status: 200,
      },
    ];
    const logs = [
      ...golden.logs,
      logOf('replica-1', 'fence.raised', { replica: 'replica-1', scope: 'orders', from: 0, to: 7 }),
    ];
    const result = checkFencing(evidenceFrom({ calls, logs }));
    expect(clausesOf(result)).toEqual(['token-forgotten']);
    expect(result.evidence[0]?.data).toMatchObject({
      replica: 'replica-1',
      raisedFrom: 0,
      raisedTo: 7,
      higherToken: 6,
    });
  });

  it('allows a stale write that arrives before the fence', () => {
    const calls = changeCalls(golden.calls, isStale, (call) => ({ ...acceptedNow(call), at: 1000, answeredAt: 1010 }));
    const result = checkFencing(evidenceFrom({ calls }));
    expect(result.verdict).toBe('unknown');
    expect(result.examined['staleArrivals']).toBe(0);
  });

  it('allows a write that was forwarded before the fence was acknowledged, even if its response came later', () => {
    const calls = changeCalls(golden.calls, isStale, (call) => ({
      ...acceptedNow(call),
      at: times.fenced - 1,
      answeredAt: 1500,
    }));
    expect(checkFencing(evidenceFrom({ calls })).verdict).toBe('unknown');
  });

  it('treats equal times as concurrent', () => {
    const calls = changeCalls(golden.calls, isStale, (call) => ({
      ...acceptedNow(call),
      at: times.fenced,
      answeredAt: 1500,
    }));
    expect(checkFencing(evidenceFrom({ calls })).verdict).toBe('unknown');
  });

  it('allows a low token in one scope after a high one in another', () => {
    const calls = [
      ...golden.calls,
      ...toEveryReplica({
        kind: 'replica-write',
        from: 'payment-1',
        scope: 'consumer',
        token: 1,
        key: 'offset/a',
        digest: 'c',
        at: 3000,
        answeredAt: 3010,
        status: 200,
      }),
    ];
    expect(checkFencing(evidenceFrom({ calls })).verdict).toBe('valid');
  });

  it('compares tokens without a scope only on the same object, since each object may have its own lock', () => {
    const write = (object: string, token: number, at: number) =>
      toEveryReplica({
        kind: 'replica-write',
        from: 'store-1',
        token,
        key: object,
        digest: `${object} ${token}`,
        at,
        answeredAt: at + 1,
        status: 200,
      });
    const judge = (...calls: ReturnType<typeof write>) => {
      const { traffic } = evidenceFrom({ calls });
      return clausesOf(checkFencing(evidenceOf({ traffic: traffic.map(({ fenceScope: _, ...record }) => record) })));
    };
    expect(judge(...write('a', 33, 10), ...write('b', 12, 20))).toEqual([]);
    expect(judge(...write('a', 33, 10), ...write('a', 12, 20))).toEqual([
      'stale-write-accepted',
      'stale-write-acknowledged',
    ]);
  });

  it('ignores a token that a replica refused or never answered', () => {
    const calls = changeCalls(
      golden.calls,
      (call) => call.token === 6,
      (call) => ({ ...call, status: 503 }),
    );
    expect(checkFencing(evidenceFrom({ calls: changeCalls(calls, isStale, acceptedNow), cells: [] })).verdict).toBe(
      'unknown',
    );
  });

  it('allows writes without a token on a fenced key, because a read may repair what it found', () => {
    const calls = [
      ...golden.calls,
      ...toEveryReplica({
        kind: 'replica-write',
        from: 'order-3',
        key,
        digest: 'settle',
        at: 3000,
        answeredAt: 3010,
        status: 200,
      }),
    ];
    expect(checkFencing(evidenceFrom({ calls })).verdict).toBe('valid');
  });
});
