import { describe, expect, it } from 'vitest';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import { createRandom, type Random } from '../../harness/workloads/generator/index.ts';
import { effectsOf } from '../test-support/effects.ts';
import { clausesOf } from '../test-support/evidence.ts';
import {
  millisecond,
  movedTo,
  second,
  spread,
  stallFrom,
  stallTo,
  storm,
  stormFault,
  stormRun,
  stormTraffic,
} from '../test-support/storm.ts';
import { checkBoundedRetries } from './index.ts';

const judge = (...plan: Parameters<typeof storm>) => checkBoundedRetries(storm(...plan));

/**
 * Thirty operations a second. Each operation in a stall of 8 s needs two retries, which the caller sends as soon as a
 * sliding budget allows. The proxy that records the requests often stands still.
 */
function greedyTraffic(share: number, random: Random): ReturnType<typeof effectsOf> {
  const standstills = Array.from({ length: 25 }, (_, at) => {
    const fromMs = at * 2400 + random.float() * 1400;
    return { fromMs, toMs: fromMs + random.float() * 900 };
  });
  const seenAt = (atMs: number): number =>
    ((standstills.find(({ fromMs, toMs }) => atMs > fromMs && atMs < toMs)?.toMs ?? atMs) + random.float() * 3) *
    millisecond;
  const sent: { readonly atMs: number; readonly attempt: number; readonly operation: number }[] = [];
  const wanted: { readonly attempt: number; readonly operation: number }[] = [];
  // The budget's window begins at `sent[oldest]`, and has so many retries.
  let oldest = 0;
  let retries = 0;
  for (let atMs = 2000; atMs < 60_000; atMs += 5) {
    if (random.chance(0.15)) {
      const operation = sent.length;
      sent.push({ atMs, attempt: 1, operation });
      if (atMs >= 14_000 && atMs < 22_000) wanted.push({ attempt: 2, operation }, { attempt: 3, operation });
    }
    for (; (sent[oldest]?.atMs ?? atMs) <= atMs - 10_000; oldest += 1) if (sent[oldest]?.attempt !== 1) retries -= 1;
    const firstAttempts = sent.length - oldest - retries;
    const next = retries + 1 <= share * firstAttempts + 20 && random.chance(0.3) ? wanted.shift() : undefined;
    if (next === undefined) continue;
    sent.push({ atMs, ...next });
    retries += 1;
  }
  return effectsOf(
    sent.map(({ atMs, attempt, operation }) => ({
      orderId: `o${operation}`,
      step: 'capture',
      at: seenAt(atMs),
      attempt,
    })),
  );
}

describe('bounded-retries, bounded', () => {
  it('D1 is violated by one attempt too many in one round of an operation', () => {
    const retry = (attempt: number, operation: number) =>
      operation === 600 && attempt < 4 ? 100 * millisecond : undefined;
    const result = judge({ retry });
    expect(clausesOf(result)).toEqual(['D1-attempts']);
    expect(result.evidence[0]).toMatchObject({ data: { operation: 'o600 capture', attempt: 4, attemptsMax: 3 } });
    expect(result.evidence[0]?.traffic).toHaveLength(1);
  });

  it('does not judge the budget of a process whose clock ran too fast', () => {
    // If its clock runs at twice the normal rate, a process has its budget for ten seconds again after five.
    const everyThird = (attempt: number, operation: number) =>
      attempt === 1 && operation % 3 === 0 ? spread(operation) : undefined;
    const facts = { budgetShare: 0, budgetFloorPerSecond: 2 };
    const rightClock = { nodes: ['order-1'], durationMs: 1000, offsetMs: 0, wallRate: 1 };
    const skew = (monotonicRate: number) =>
      stormFault(
        {},
        { id: 'clock-skew-1', nemesis: 'clock-skew', targets: ['order-1'], facts: { ...rightClock, monotonicRate } },
      );
    const judged = (monotonicRate: number) =>
      checkBoundedRetries(stormRun({ retry: everyThird }, { faults: [stormFault(facts), skew(monotonicRate)] }));
    expect(clausesOf(judged(1))).toEqual(['D2-budget']);
    expect(judged(2)).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('clock') });
  });

  it('D2 is violated when a window holds more retries than its first attempts and the floor allow', () => {
    const everySecond = (attempt: number, operation: number) =>
      attempt === 1 && operation % 2 === 0 ? spread(operation) : undefined;
    expect(judge({ retry: everySecond }, { budgetShare: 0.2 }).verdict).toBe('valid');
    const all = (attempt: number, operation: number) => (attempt < 3 ? spread(operation) : undefined);
    const result = judge({ retry: all });
    expect(clausesOf(result)).toContain('D2-budget');
    expect(result.evidence[0]?.data).toMatchObject({ storm: 'retry-storm-1', firsts: expect.any(Number) as number });
  });

  it('D2 allows each process exactly β·F + m·τ + 1, whatever the number of processes', () => {
    const outside = { budgetShare: 0, clientProcesses: 3, budgetFloorPerSecond: 2 };
    const first = (count: number) => (attempt: number, operation: number) =>
      attempt === 1 && operation >= 600 && operation < 600 + count ? spread(operation) : undefined;
    const clauses = (count: number) => clausesOf(judge({ retry: first(count) }, outside));
    expect(clauses(21)).toEqual([]);
    expect(clauses(22)).toEqual(['D2-budget']);
  });

  it('D2 compares the retries of a process only with its own first attempts, in its own windows', () => {
    const firsts = stormTraffic({ retry: () => undefined }).filter(({ receivedAt }) => receivedAt < 12 * second);
    const burst = (from: string, at: number, size: number, before: number) =>
      firsts
        .slice(0, size)
        .map((record, one) => ({ ...movedTo(at + one * millisecond, record), id: before + one, from, attempt: 2 }));
    const run = (byFirst: number) => {
      const retries = burst('order-1', 12.1 * second, byFirst, firsts.length);
      const traffic = [...firsts, ...retries, ...burst('order-2', 21.9 * second, 20, firsts.length + byFirst)];
      const faults = [stormFault({ budgetShare: 0.2, budgetFloorPerSecond: 2, clientProcesses: 2 })];
      return clausesOf(checkBoundedRetries({ ...stormRun(), traffic, faults }));
    };
    expect(run(110)).not.toContain('D2-budget');
    expect(run(140)).toContain('D2-budget');
    // A process can't use the unspent budget of another one either.
    const lent = [...firsts, ...burst('order-2', 11 * second, 30, firsts.length)];
    expect(
      clausesOf(
        checkBoundedRetries({ ...stormRun(), traffic: lent, faults: [stormFault({ budgetFloorPerSecond: 2 })] }),
      ),
    ).toContain('D2-budget');
  });

  it('D2 allows a process a new budget after it was killed', () => {
    const firsts = stormTraffic({ retry: () => undefined });
    const stalled = firsts.filter(({ receivedAt }) => receivedAt >= stallFrom && receivedAt < stallTo);
    const retries = stalled.slice(0, 40).map((record, at) => ({
      ...movedTo(15 * second + at * millisecond + (at < 20 ? 0 : 3 * second), record),
      id: firsts.length + at,
      attempt: 2,
    }));
    const run = (faults: readonly FaultRecord[]) =>
      clausesOf(
        checkBoundedRetries({
          ...stormRun(),
          traffic: [...firsts, ...retries],
          faults: [stormFault({ budgetShare: 0, budgetFloorPerSecond: 2 }), ...faults],
        }),
      );
    const kill = {
      id: 'kill-1',
      nemesis: 'kill',
      targets: ['order-1'],
      startedAt: 16 * second,
      healedAt: 17 * second,
      proofs: [],
      facts: {},
    };
    expect(run([])).toContain('D2-budget');
    expect(run([kill])).not.toContain('D2-budget');
    expect(run([{ ...kill, targets: ['order-2'] }])).toContain('D2-budget');
  });

  it('D2 tolerates retries that the proxy saw late because the proxy or the caller had stood still', () => {
    const facts = { budgetShare: 0, budgetFloorPerSecond: 2 };
    const firsts = stormTraffic({ retry: () => undefined });
    const stalled = firsts.filter(({ receivedAt }) => receivedAt >= stallFrom && receivedAt < stallTo);
    // Twenty retries use up the budget. Each of the next twenty follows as soon as one of the first twenty has left the
    // window.
    const retries = stalled.slice(0, 40).map((record, at) => ({
      ...movedTo(15 * second + (at % 20) * 20 * millisecond + (at < 20 ? 0 : 10 * second + millisecond), record),
      id: firsts.length + at,
      attempt: 2,
    }));
    const run = (traffic: typeof firsts) =>
      clausesOf(checkBoundedRetries({ ...stormRun(), faults: [stormFault(facts)], traffic }));
    const [from, to] = [15 * second, 15.4 * second];
    const seenLate = [...firsts, ...retries].map((record) =>
      record.receivedAt > from && record.receivedAt < to ? { ...record, receivedAt: to } : record,
    );
    expect(run([...firsts, ...retries])).toEqual([]);
    expect(run(seenLate)).toEqual([]);
    // On a busy machine, some requests wait for a connection while others get through. Their callers still give up at
    // the usual time.
    const waited = retries.map((record, at) =>
      at < 20 ? { ...record, receivedAt: record.receivedAt + 400 * millisecond } : record,
    );
    expect(run([...firsts, ...waited])).toEqual([]);
    const tooSoon = retries.map((record, at) => (at < 20 ? record : movedTo(record.receivedAt - 2 * second, record)));
    expect(run([...firsts, ...tooSoon])).toEqual(['D2-budget']);
    const afterLongSilence = stalled
      .slice(0, 60)
      .map((record, at) => ({ ...movedTo((at === 0 ? 25 : 40) * second + at, record), from: 'order-2', attempt: 2 }));
    expect(run([...firsts, ...afterLongSilence])).toEqual(['D2-budget']);
  });

  it('D2 finds a budget that is 50 % too large, and never accuses a correct one, even if the proxy often stands still', () => {
    const convicts = (share: number, seed: number): boolean => {
      const traffic = greedyTraffic(share, createRandom(seed, 'greedy'));
      return clausesOf(
        checkBoundedRetries({ ...stormRun(), traffic, faults: [stormFault({ budgetFloorPerSecond: 2 })] }),
      ).includes('D2-budget');
    };
    const seeds = [1, 2, 3, 4, 5];
    expect(seeds.filter((seed) => convicts(0.2, seed))).toEqual([]);
    expect(seeds.filter((seed) => convicts(0.3, seed))).toEqual(seeds);
  });

  it('D2 still finds a violation when a single request was given up far too late', () => {
    const all = (attempt: number, operation: number) => (attempt < 3 ? spread(operation) : undefined);
    const traffic = stormTraffic({ retry: all });
    const [first] = traffic;
    const hung = {
      ...first,
      id: traffic.length,
      outcome: 'caller-closed' as const,
      endedAt: (first?.receivedAt ?? 0) + 40 * second,
    } as TrafficRecord;
    expect(clausesOf(checkBoundedRetries({ ...stormRun(), traffic: [...traffic.slice(1), hung] }))).toContain(
      'D2-budget',
    );
  });

  it('D3 is violated by layers that multiply their retries, even if every request claims to be a first attempt', () => {
    const retry = (attempt: number, operation: number) => (attempt < 9 ? spread(operation) : undefined);
    expect(clausesOf(judge({ retry, record: () => ({ attempt: 1, round: 0 }) }))).toEqual(['D3-end-to-end']);
  });

  it('D3 finds repeated requests even if every attempt has a new idempotency key', () => {
    const retry = (attempt: number, operation: number) => (attempt < 9 ? spread(operation) : undefined);
    const record = (attempt: number, operation: number) => ({
      attempt: 1,
      idempotencyKey: `fresh-${operation}-${attempt}`,
    });
    expect(clausesOf(judge({ retry, record }))).toEqual(['D3-end-to-end']);
  });

  it('D4 is violated when requests exceed the capacity after the grace, but not when they stay within the capacity', () => {
    const traffic = stormTraffic();
    const burst = (from: number) =>
      traffic
        .filter(({ forwardedAt = 0 }) => forwardedAt >= from && forwardedAt < from + 20 * second)
        .flatMap((record) =>
          [1, 2].map((copy) => ({
            ...record,
            idempotencyKey: `${record.idempotencyKey}-${copy}`,
            path: `${record.path}-${copy}/x`,
            fencingToken: copy,
          })),
        );
    const run = (from: number, capacityPerSecond: number) =>
      checkBoundedRetries({
        ...stormRun(),
        faults: [stormFault({ capacityPerSecond })],
        traffic: [...traffic, ...burst(from)],
      });
    expect(clausesOf(run(40 * second, 100))).toEqual(['D4-capacity']);
    expect(run(40 * second, 149).verdict).toBe('valid');
  });

  it('D7 is violated when requests that failed together are all retried after the same wait', () => {
    const failTogether = (attempt: number) => (attempt === 1 ? { endedAt: 14.5 * second } : {});
    const together = (at: number) => at >= 14 * second && at < 14.5 * second;
    const run = (wait: (operation: number) => number) => {
      const traffic = stormTraffic({ retry: () => undefined }).map((record) =>
        together(record.receivedAt) ? { ...record, ...failTogether(1) } : record,
      );
      const failed = traffic.filter(({ receivedAt }) => together(receivedAt));
      const again = failed.map((record, at) => ({
        ...record,
        id: traffic.length + at,
        attempt: 2,
        receivedAt: 14.5 * second + wait(at),
        endedAt: 15.5 * second,
      }));
      return checkBoundedRetries({ ...stormRun(), traffic: [...traffic, ...again] });
    };
    const same = run((at) => (50 + (at % 5)) * millisecond);
    expect(clausesOf(same)).toEqual(['D7-jitter']);
    expect(same.summary).toContain('failed together came back together');
    const fullJitter = run((at) => (1 + ((at * 7919) % 50)) * millisecond);
    expect(fullJitter).toMatchObject({ verdict: 'valid', evidence: [{ data: { waves: 1 } }] });
  });
});
