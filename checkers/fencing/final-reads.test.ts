import { describe, expect, it } from 'vitest';
import { defined } from '../../core/util/defined.ts';
import { type CallSketch, clausesOf, finalReadsFrom } from '../test-support/evidence.ts';
import {
  cell,
  changeCalls,
  evidenceFrom,
  golden,
  isStale,
  key,
  replicas,
  toEveryReplica,
} from '../test-support/leader-change.ts';
import { checkFencing } from './index.ts';

describe('fencing, final reads', () => {
  it('is violated when some read quorum shows an older token than a quorum acknowledged', () => {
    const cells = [
      cell('replica-1', [6, 1, 'order-2'], 'second'),
      cell('replica-2', [5, 1, 'order-1'], 'first'),
      cell('replica-3', [5, 1, 'order-1'], 'first'),
    ];
    const result = checkFencing(evidenceFrom({ cells }));
    expect(result.verdict).toBe('invalid');
    expect(clausesOf(result)).toContain('final-read-hides-acknowledged-write');
    const hidden = result.evidence.find(({ data }) => data?.['clause'] === 'final-read-hides-acknowledged-write');
    expect(hidden?.data).toMatchObject({ key, token: 5, higherToken: 6, subset: ['replica-2', 'replica-3'] });
  });

  it('compares with the newest acknowledged write, wherever it is in the file', () => {
    const cells = replicas.map((replica) => cell(replica, [5, 1, 'order-1'], 'first'));
    const result = checkFencing(evidenceFrom({ calls: [...golden.calls].reverse(), cells }));
    expect(
      result.evidence.find(({ data }) => data?.['clause'] === 'final-read-hides-acknowledged-write')?.data,
    ).toMatchObject({
      higherToken: 6,
    });
  });

  it('does not require writes that were acknowledged after the reads began', () => {
    const late = toEveryReplica({
      kind: 'replica-write',
      from: 'order-3',
      token: 7,
      key,
      digest: 'late',
      at: finalReadsFrom + 1,
      answeredAt: finalReadsFrom + 2,
      status: 200,
    });
    const result = checkFencing(evidenceFrom({ calls: [...golden.calls, ...late] }));
    expect(result.verdict).toBe('valid');
  });

  it('allows replicas to differ on a register that was written to during the reads, but does not use it as proof', () => {
    const late = toEveryReplica({
      kind: 'replica-write',
      from: 'order-2',
      token: 6,
      key,
      digest: 'late',
      at: finalReadsFrom + 1,
      answeredAt: finalReadsFrom + 2,
      status: 200,
    });
    const cells = golden.cells.map((each, at) => (at === 0 ? cell('replica-1', [6, 2, 'order-2'], 'newer') : each));
    const result = checkFencing(evidenceFrom({ calls: [...golden.calls, ...late], cells }));
    expect(result.verdict).toBe('unknown');
    expect(result.summary).toContain('not read from every replica while no write changed it');
  });

  it('does not compare the tokens of two scopes that write one key', () => {
    const other = toEveryReplica({
      kind: 'replica-write',
      from: 'inventory-1',
      scope: 'consumer',
      token: 9,
      key,
      digest: 'other',
      at: 1300,
      answeredAt: 1310,
      status: 200,
    });
    expect(checkFencing(evidenceFrom({ calls: [...golden.calls, ...other] })).verdict).toBe('valid');
  });

  it("does not blame the stale write for another proposer's version", () => {
    const calls = golden.calls.filter((call) => call.digest !== 'first' && call.digest !== 'second');
    const cells = [
      cell('replica-1', [5, 9, 'order-3'], 'settled'),
      cell('replica-2', null, null),
      cell('replica-3', null, null),
    ];
    expect(checkFencing(evidenceFrom({ calls, cells })).verdict).toBe('unknown');
  });

  it('does not blame the stale write for a version under another token', () => {
    const calls = golden.calls.filter((call) => call.digest !== 'first' && call.digest !== 'second');
    expect(checkFencing(evidenceFrom({ calls })).verdict).toBe('unknown');
  });

  it('does not report a cell if a write that was cut off may have written it', () => {
    const [first] = evidenceFrom({ calls: golden.calls.filter((call) => call.digest === 'first').slice(0, 1) }).traffic;
    const evidence = evidenceFrom({
      calls: golden.calls.filter((call) => call.digest !== 'first' && call.digest !== 'second'),
      cells: [
        cell('replica-1', [5, 9, 'order-1'], 'first'),
        cell('replica-2', null, null),
        cell('replica-3', null, null),
      ],
    });
    const cutOff = (outcome: 'callee-closed' | 'callee-refused') => {
      if (first === undefined) return evidence;
      const { forwardedAt: _f, respondedAt: _r, status: _s, ...rest } = first;
      return { ...evidence, traffic: [...evidence.traffic, { ...rest, id: evidence.traffic.length, outcome }] };
    };
    expect(clausesOf(checkFencing(cutOff('callee-refused')))).toContain('final-read-shows-stale-write');
    expect(checkFencing(cutOff('callee-closed')).verdict).toBe('unknown');
  });

  it('reports no violation when no write was observed, or when writes cannot be told apart', () => {
    const cells = golden.cells.map((each, at) => (at === 0 ? cell('replica-1', [6, 2, 'order-2'], 'newer') : each));
    expect(checkFencing(evidenceFrom({ calls: [], cells })).verdict).toBe('unknown');
    const calls = golden.calls.map(({ digest: _, ...call }) => call);
    expect(checkFencing(evidenceFrom({ calls, cells })).verdict).toBe('unknown');
    const strangers = golden.cells.map((each, at) => (at === 0 ? cell('replica-1', [6, 2, 'order-3'], 'newer') : each));
    expect(checkFencing(evidenceFrom({ cells: strangers })).verdict).toBe('valid');
  });

  it('does not blame a stale write that arrived during the reads', () => {
    const calls = changeCalls(
      golden.calls.filter((call) => call.digest !== 'first' && call.digest !== 'second'),
      isStale,
      (call) => ({ ...call, at: finalReadsFrom + 1, answeredAt: finalReadsFrom + 2 }),
    );
    const cells = [
      cell('replica-1', [5, 9, 'order-1'], 'before'),
      cell('replica-2', null, null),
      cell('replica-3', null, null),
    ];
    expect(checkFencing(evidenceFrom({ calls, cells })).verdict).toBe('unknown');
  });

  it('does not blame the stale write for a version that a write without a token may have written', () => {
    const settle = toEveryReplica({
      kind: 'replica-write',
      from: 'order-1',
      key,
      digest: 'settle',
      at: 500,
      answeredAt: 510,
      status: 200,
    });
    const calls = [...golden.calls.filter((call) => call.digest !== 'first' && call.digest !== 'second'), ...settle];
    const cells = replicas.map((replica) => cell(replica, [5, 9, 'order-1'], 'first'));
    expect(checkFencing(evidenceFrom({ calls, cells })).verdict).toBe('unknown');
  });

  it('is violated when one version has two values', () => {
    const cells = golden.cells.map((each, at) => (at === 1 ? { ...each, value: 'other' } : each));
    expect(clausesOf(checkFencing(evidenceFrom({ cells })))).toContain('one-value-per-version');
  });

  it('is violated when replicas differ although every write was acknowledged', () => {
    const cells = golden.cells.map((each, at) => (at === 0 ? cell('replica-1', [6, 2, 'order-2'], 'newer') : each));
    expect(clausesOf(checkFencing(evidenceFrom({ cells })))).toEqual(['final-reads-differ']);
  });

  it('allows replicas to differ by a write that was never acknowledged', () => {
    const calls = [
      ...golden.calls,
      {
        kind: 'replica-write',
        from: 'order-2',
        to: 'replica-1',
        token: 6,
        key,
        digest: 'open',
        at: 3000,
        answeredAt: 3010,
        status: 200,
      },
    ];
    const cells = golden.cells.map((each, at) => (at === 0 ? cell('replica-1', [6, 2, 'order-2'], 'newer') : each));
    const result = checkFencing(evidenceFrom({ calls, cells }));
    expect(result.verdict).toBe('valid');
    expect(
      result.evidence.some(({ kind, summary }) => kind === 'context' && summary.includes('never acknowledged')),
    ).toBe(true);
  });

  it('does not explain a difference on one replica by an open write to another', () => {
    const calls = [
      ...golden.calls,
      {
        kind: 'replica-write',
        from: 'order-2',
        to: 'replica-2',
        token: 6,
        key,
        digest: 'open',
        at: 3000,
        answeredAt: 3010,
        status: 200,
      },
    ];
    const cells = golden.cells.map((each, at) => (at === 0 ? cell('replica-1', [6, 2, 'order-2'], 'newer') : each));
    expect(clausesOf(checkFencing(evidenceFrom({ calls, cells })))).toEqual(['final-reads-differ']);
  });

  it('is violated when only a stale write can have written what a replica holds, whatever the replica answered', () => {
    // The old leader's first write never happened here, so a version under token 5 can only come from the held one.
    const calls = golden.calls.filter((call) => call.digest !== 'first' && call.digest !== 'second');
    const cells = [
      cell('replica-1', [5, 9, 'order-1'], 'stale'),
      cell('replica-2', null, null),
      cell('replica-3', null, null),
    ];
    const result = checkFencing(evidenceFrom({ calls, cells }));
    expect(clausesOf(result)).toContain('final-read-shows-stale-write');
    expect(result.evidence[0]?.data).toMatchObject({ replica: 'replica-1', key, token: 5, higherToken: 6 });
  });

  it('does not blame the stale write for a version that another replica got in time and may have copied', () => {
    // The deposed leader had reached only replica-1. No node has written since, and replicas copy what others miss.
    const calls = golden.calls.filter(
      (call) => call.digest !== 'second' && (call.digest !== 'first' || call.to === 'replica-1'),
    );
    const cells = replicas.map((replica) => cell(replica, [5, 1, 'order-1'], 'first'));
    expect(checkFencing(evidenceFrom({ calls, cells })).verdict).toBe('unknown');
  });

  it('does not blame the stale write for a version that an earlier, unanswered write may have written', () => {
    const calls = changeCalls(
      golden.calls.filter((call) => call.digest !== 'second'),
      (call) => call.digest === 'first',
      ({ kind, from, to, at, token, digest }) => ({
        kind,
        from,
        to,
        at,
        key,
        ...defined({ token, digest }),
      }),
    );
    const cells = replicas.map((replica) => cell(replica, [5, 9, 'order-1'], 'stale'));
    expect(checkFencing(evidenceFrom({ calls, cells })).verdict).toBe('unknown');
  });

  it('checks every pair of five replicas when the read quorum is two', () => {
    const five = ['r1', 'r2', 'r3', 'r4', 'r5'];
    const write = (to: string): CallSketch => ({
      kind: 'replica-write',
      from: 'order-2',
      to,
      token: 6,
      key,
      digest: 'second',
      at: 1200,
      answeredAt: 1250,
      status: 200,
    });
    const evidence = (fresh: number) => ({
      ...evidenceFrom({ calls: [] }),
      replicas: five,
      traffic: evidenceFrom({ calls: five.slice(0, 4).map(write) }).traffic,
      ledger: {
        ...evidenceFrom().ledger,
        orders: [],
        payments: [],
        stock: [],
        events: [],
        readQuorum: 2,
        cells: five.map((replica, at) =>
          at < fresh
            ? { replica, key, version: [6, 1, 'order-2'] as const, value: 'second' }
            : { replica, key, version: null, value: null },
        ),
      },
    });
    expect(checkFencing(evidence(4)).verdict).toBe('unknown');
    expect(clausesOf(checkFencing(evidence(3)))).toContain('final-read-hides-acknowledged-write');
  });
});
