import { describe, expect, it } from 'vitest';
import { clausesOf, historyOf, withoutOperations } from '../test-support/evidence.ts';
import {
  loadTo,
  millisecond,
  movedTo,
  outsideStall,
  type StormPlan,
  second,
  spread,
  stallFrom,
  stallTo,
  storm,
  stormFacts,
  stormFault,
  stormRun,
  stormTraffic,
} from '../test-support/storm.ts';
import { controlFigures } from './control.ts';
import { longestRecoveryMs } from './facts.ts';
import { checkBoundedRetries } from './index.ts';

const judge = (...plan: Parameters<typeof storm>) => checkBoundedRetries(storm(...plan));

describe('bounded-retries, recovered', () => {
  const neverBack = (at: number) => at < stallFrom;
  const half = (at: number) => outsideStall(at) && (at < stallFrom || Math.floor(at / (second / 50)) % 2 === 0);

  it('D5 and D6 are violated when goodput stays low although there are as many requests as before', () => {
    const result = judge({ answers: half, retry: () => undefined });
    expect(clausesOf(result)).toEqual(['D5-recovery', 'D6-metastable']);
    expect(result.evidence.at(-1)?.data).toMatchObject({ bounded: 'unknown', recovered: 'invalid' });
  });

  it('only D5 is violated when a circuit breaker never closes, so that callers send nothing more', () => {
    expect(clausesOf(judge({ sends: (at) => at < stallTo, answers: outsideStall }))).toEqual(['D5-recovery']);
  });

  it('is independent of bounded: each can hold without the other', () => {
    const stuck = judge({ answers: neverBack }).evidence.at(-1)?.data;
    expect(stuck).toMatchObject({ bounded: 'valid', recovered: 'invalid' });
    const unbounded = judge({
      retry: (attempt, operation) => (attempt < 9 ? spread(operation) : undefined),
    }).evidence.at(-1)?.data;
    expect(unbounded).toMatchObject({ bounded: 'invalid', recovered: 'valid' });
  });

  it('allows the time to work off the backlog of the pause, and no more', () => {
    const limitNs = (longestRecoveryMs(stormFacts) ?? 0) * millisecond;
    const backAt = (at: number) => (time: number) => time < stallFrom || time >= at;
    const early = judge({ answers: backAt(stallTo + 0.9 * limitNs), retry: () => undefined });
    expect(clausesOf(early)).toEqual([]);
    expect(Number(early.evidence[0]?.data?.['recoveryMs'])).toBeGreaterThan(1000);
    // Not metastable, because goodput was low for less than 3·T_max. Windows that cover only a part of that time count
    // as low too.
    expect(clausesOf(judge({ answers: backAt(stallTo + limitNs + 10 * second), retry: () => undefined }))).toEqual([
      'D5-recovery',
    ]);
    expect(clausesOf(judge({ answers: backAt(stallTo + 3.7 * limitNs), retry: () => undefined }))).toEqual([
      'D5-recovery',
      'D6-metastable',
    ]);
  });

  it('always checks the last window of the load, however short the load is and wherever the regular steps end', () => {
    const limitNs = (longestRecoveryMs(stormFacts) ?? 0) * millisecond;
    for (const beyond of [6.1, 7.3, 9.7, 11.9, 14.3]) {
      const end = stallTo + limitNs + beyond * second;
      const shortened = (plan: StormPlan) => {
        const run = stormRun(plan);
        const windows = run.windows.map((one) => (one.name === 'quiesce' ? { ...one, from: end } : one));
        return checkBoundedRetries({ ...run, windows, history: run.history.filter(({ time }) => time < end) });
      };
      expect([beyond, clausesOf(shortened({ answers: neverBack, retry: () => undefined }))]).toEqual([
        beyond,
        expect.arrayContaining(['D5-recovery']),
      ]);
      expect(Number(shortened({}).evidence[0]?.data?.['windows'])).toBeGreaterThan(0);
    }
  });

  it('does not count successes that come too late', () => {
    const slow = stormTraffic().map((record) =>
      record.receivedAt >= stallTo && record.respondedAt !== undefined
        ? { ...record, respondedAt: record.receivedAt + 2 * second, endedAt: record.receivedAt + 2 * second }
        : record,
    );
    expect(clausesOf(checkBoundedRetries({ ...stormRun(), traffic: slow }))).toContain('D5-recovery');
  });

  it('expects less goodput when customers made fewer requests, and none while another fault lasts', () => {
    const run = stormRun({ sends: (at) => at < 30 * second });
    expect(clausesOf(checkBoundedRetries(run))).toContain('D5-recovery');
    const quieter = { ...run, history: withoutOperations(run.history, 30 * second, loadTo - second / 10) };
    expect(clausesOf(checkBoundedRetries(quieter))).toEqual([]);
    const overlapping = {
      ...run,
      faults: [
        ...run.faults,
        stormFault({}, { id: 'pause-1', nemesis: 'pause', startedAt: 15 * second, healedAt: loadTo }),
      ],
    };
    expect(checkBoundedRetries(overlapping).verdict).toBe('unknown');
  });

  it('expects the usual goodput when customers made fewer requests only because all of them were waiting', () => {
    // From the stall on, each of a hundred customers waits ten seconds for every operation. So there are only a fifth
    // as many operations as before, and all of them succeed.
    const served = (at: number): boolean =>
      at < stallFrom || (at >= stallTo && Math.floor(at / (second / 50)) % 5 === 0);
    const run = stormRun({ answers: outsideStall, sends: served });
    const calls = Array.from({ length: 66 * 50 }, (_, at) => 2 * second + (at * second) / 50)
      .filter((from) => from < stallFrom || Math.floor(from / (second / 50)) % 5 === 0)
      .map((from) => ({
        f: 'place-order',
        from,
        to: from + (from < stallFrom ? 20 * millisecond : 10 * second),
        outcome: 'ok' as const,
      }));
    expect(clausesOf(checkBoundedRetries({ ...run, history: historyOf(calls) }))).toContain('D5-recovery');
  });

  it('counts the full length of a pause that another fault made longer', () => {
    const wellAt = 22 * second;
    const outlasting = stormFault(
      {},
      { id: 'partition-1', nemesis: 'partition', startedAt: 15 * second, healedAt: wellAt },
    );
    const backAfter = (wait: number) =>
      stormRun(
        { answers: (at) => at < stallFrom || at >= wellAt + wait, retry: () => undefined },
        { faults: [stormFault(), outlasting] },
      );
    expect(clausesOf(checkBoundedRetries(backAfter(20 * second)))).toEqual([]);
    expect(clausesOf(checkBoundedRetries(backAfter(40 * second)))).toContain('D5-recovery');
  });

  it('tolerates the burst of requests that had to wait until all faults were healed', () => {
    const wellAt = 26 * second;
    const end = 59.5 * second;
    const run = stormRun({ answers: () => true });
    // A circuit breaker held these requests back, and releases them once all faults are healed.
    const traffic = run.traffic.map((record, at) =>
      record.receivedAt >= stallFrom && record.receivedAt < wellAt
        ? movedTo(wellAt + (at % 600) * 3 * millisecond, record)
        : record,
    );
    const outlasting = stormFault(
      {},
      { id: 'partition-1', nemesis: 'partition', startedAt: 15 * second, healedAt: wellAt },
    );
    const evidence = {
      ...run,
      traffic,
      history: run.history.filter(({ time }) => time < end),
      faults: [stormFault({ budgetShare: 0, budgetFloorPerSecond: 0 }), outlasting],
    };
    expect(clausesOf(checkBoundedRetries(evidence))).toEqual([]);
  });

  it('is unknown when goodput was low while no node led, because that has nothing to do with retries', () => {
    const [from, to] = [40 * second, 52 * second];
    const run = stormRun({ sends: (at) => at < from || at >= to });
    const claims = (isLed: (at: number) => boolean, role = 'order') =>
      Array.from({ length: 140 }, (_, half) => (half * second) / 2).flatMap((time) =>
        ['1', '2'].map((node) => ({
          time,
          answeredAt: time + 1,
          node: `${role}-${node}`,
          name: 'leading_token',
          value: isLed(time) && (node === '1') === time < to ? Number(node) : 0,
        })),
      );
    const ledBy = (signals: ReturnType<typeof claims>) => checkBoundedRetries({ ...run, signals });
    const withoutLeader = (at: number): boolean => at < from || at >= to;
    expect(ledBy(claims(withoutLeader))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('nobody was seen to lead'),
    });
    expect(ledBy(claims((at) => at < from)).verdict).toBe('unknown');
    for (const always of [claims(() => true), claims(() => true).filter(({ time }) => time < from)])
      expect(clausesOf(ledBy(always))).toEqual(['D5-recovery']);
    expect(clausesOf(ledBy(claims(withoutLeader, 'inventory')))).toEqual(['D5-recovery']);
    expect(checkBoundedRetries({ ...stormRun(), signals: claims(withoutLeader) }).verdict).toBe('valid');
    // In a control run, such a time does not show the effect of retries without a budget either.
    expect(controlFigures({ ...run, signals: claims(withoutLeader) })).toEqual({
      amplification: expect.any(Number),
      bounded: true,
      recovered: true,
    });
    expect(controlFigures({ ...run, signals: claims(() => true) })).toMatchObject({ recovered: false });
  });

  it('is valid when goodput only seems low because the baseline was too high by chance', () => {
    const run = stormRun();
    const lucky = run.traffic.filter(({ receivedAt }, at) => receivedAt < stallTo || at % 12 !== 0);
    expect(checkBoundedRetries({ ...run, traffic: lucky }).verdict).toBe('valid');
  });
});
