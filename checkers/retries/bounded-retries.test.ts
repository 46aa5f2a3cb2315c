import { describe, expect, it } from 'vitest';
import { defined } from '../../core/util/defined.ts';
import { composeVerdict } from '../compose.ts';
import { clausesOf, noLimits } from '../test-support/evidence.ts';
import { stormOver } from '../test-support/link-storm.ts';
import {
  millisecond,
  second,
  spread,
  stallFrom,
  stallTo,
  storm,
  stormFault,
  stormRun,
  stormTraffic,
} from '../test-support/storm.ts';
import { controlFigures } from './control.ts';
import { boundedRetries, checkBoundedRetries } from './index.ts';

const judge = (...plan: Parameters<typeof storm>) => checkBoundedRetries(storm(...plan));

it('misses no storm that another lane, or the run that this one continues, has made', () => {
  const { faults, ...others } = stormOver([]);
  const withParts = (faultsOfParts: typeof faults) =>
    boundedRetries.applies?.({
      ...others,
      faults: [],
      coverage: { isAll: true, entries: [], scope: [], faultsOfParts },
    });
  expect([withParts(faults), withParts([])]).toEqual([false, true]);
});

describe('bounded-retries, with a correct target', () => {
  it('is valid when retries stayed within the budget and goodput came back', () => {
    const result = judge();
    expect(result).toMatchObject({
      verdict: 'valid',
      examined: { storms: 1, retries: 20, stormsBounded: 1, stormsRecovered: 1 },
    });
    expect(result.evidence[0]).toMatchObject({
      kind: 'proof',
      data: { bounded: 'valid', recovered: 'valid', mostAttempts: 2, waves: 0 },
    });
  });

  it('measures the effect of the storm: requests for each operation, and the time to recover', () => {
    const figures = judge().evidence[0]?.data;
    expect(figures?.['amplification']).toBeCloseTo(220 / 200, 1);
    expect(figures?.['baselinePerSecond']).toBeCloseTo(50, 0);
    expect(figures?.['recoveryMs']).toBe(0);
    expect(figures?.['longestRecoveryMs']).toBeCloseTo((2 * 2000 * 61) / 39 + 1500, 6);
  });

  it('is valid when a later round of an operation makes new attempts within the budget', () => {
    const retry = (attempt: number, operation: number) =>
      attempt < 5 && operation % 25 === 0 ? spread(operation) : undefined;
    const record = (attempt: number) => ({ attempt: ((attempt - 1) % 3) + 1, round: Math.floor((attempt - 1) / 3) });
    expect(judge({ retry, record })).toMatchObject({ verdict: 'valid', evidence: [{ data: { mostAttempts: 3 } }] });
  });

  it('counts a request that a successor repeats after a takeover as a first attempt, not as a retry', () => {
    const traffic = stormTraffic();
    const inFlight = traffic.filter(({ forwardedAt = 0 }) => forwardedAt >= stallFrom && forwardedAt < stallTo);
    const again = inFlight.map((record, at) => ({
      ...record,
      id: traffic.length + at,
      from: 'order-2',
      fencingToken: 2,
      attempt: 1,
      receivedAt: stallTo + at * 10 * millisecond,
    }));
    expect(checkBoundedRetries({ ...stormRun(), traffic: [...traffic, ...again] }).verdict).toBe('valid');
  });

  it('does not count the copies that a fault delivered as attempts of the caller', () => {
    const traffic = stormTraffic();
    const copies = traffic.flatMap((record) =>
      Array.from({ length: 4 }, () => ({ ...record, faults: ['duplicated', 'copy'] })),
    );
    expect(checkBoundedRetries({ ...stormRun(), traffic: [...traffic, ...copies] }).verdict).toBe('valid');
  });
});

describe('bounded-retries, with node names that do not contain the role', () => {
  /** The same run, in which `order-1` is called `checkout-eu` and `payment-1` is called `till`. */
  const renamed = (evidence: ReturnType<typeof storm>): ReturnType<typeof storm> => {
    const names: Readonly<Record<string, string>> = { 'order-1': 'checkout-eu', 'payment-1': 'till' };
    const nameOf = (name: string): string => names[name] ?? name;
    return {
      ...evidence,
      nodes: evidence.nodes.map((node) => ({ ...node, name: nameOf(node.name) })),
      traffic: evidence.traffic.map((record) => ({ ...record, from: nameOf(record.from), to: nameOf(record.to) })),
    };
  };

  it('finds the same violations, because the target says which role a node has', () => {
    const unbounded = storm({ retry: (attempt) => (attempt < 9 ? 100 * millisecond : undefined) });
    const found = clausesOf(checkBoundedRetries(unbounded));
    expect(found).toContain('D1-attempts');
    expect(clausesOf(checkBoundedRetries(renamed(unbounded)))).toEqual(found);
  });

  it('is valid when retries are bounded', () => {
    expect(checkBoundedRetries(renamed(storm()))).toMatchObject({ verdict: 'valid', examined: { retries: 20 } });
  });
});

describe('bounded-retries, without proof', () => {
  const reasonOf = (result: ReturnType<typeof judge>) =>
    result.verdict === 'unknown' ? result.summary : `not unknown but ${result.verdict}`;

  it('is unknown when there was no storm, or its fault did not record the necessary facts', () => {
    expect(reasonOf(checkBoundedRetries({ ...stormRun(), faults: [] }))).toContain('No retry storm');
    expect(reasonOf(checkBoundedRetries({ ...stormRun(), faults: [stormFault({}, { facts: {} })] }))).toContain(
      'does not say edge',
    );
    expect(reasonOf(judge({}, { capacityPerSecond: Number.NaN }))).toContain('capacityPerSecond');
    expect(reasonOf(judge({}, { stallEndedAt: stallFrom }))).toContain('ended before it began');
  });

  it('is unknown when no caller retried, or goodput did not fall', () => {
    expect(reasonOf(judge({ retry: () => undefined }))).toContain('nobody retried');
    expect(reasonOf(judge({ answers: () => true }))).toContain('goodput did not fall');
  });

  it('is unknown when the load and the capacity would give the same result without a budget', () => {
    expect(reasonOf(judge({}, { capacityPerSecond: 200 }))).toContain('does not tell a budget from none');
    expect(reasonOf(judge({}, { capacityPerSecond: 55 }))).toContain('leaves no capacity');
  });

  it('is unknown when the control without a budget did as well, but valid when the control did worse in any way', () => {
    const control = (amplification: number, recovered: boolean, recoveryMs?: number) =>
      judge({}, { control: { amplification, recovered, ...defined({ recoveryMs }) } });
    expect(reasonOf(control(1.5, true, 100))).toContain('without a budget');
    expect(control(2.5, true, 100).verdict).toBe('valid');
    expect(control(1.5, false).verdict).toBe('valid');
    expect(control(1.5, true, 60_000).verdict).toBe('valid');
  });

  it('is unknown without a clean window before the storm, or with too little load after it', () => {
    const run = stormRun();
    expect(
      reasonOf(checkBoundedRetries({ ...run, windows: run.windows.filter(({ name }) => name !== 'clean-before') })),
    ).toContain('no clean window');
    const short = {
      ...run,
      windows: run.windows.map((window) => (window.name === 'quiesce' ? { ...window, from: 20 * second } : window)),
    };
    expect(reasonOf(checkBoundedRetries(short))).toContain('recovery may take');
    const brief = {
      ...run,
      windows: run.windows.map((window) =>
        window.name === 'clean-before' ? { ...window, from: 13.5 * second } : window,
      ),
    };
    expect(reasonOf(checkBoundedRetries(brief))).toContain('too few to tell a third');
  });

  it('finds a violation even in a storm that was too weak', () => {
    expect(
      clausesOf(
        judge(
          { retry: (attempt, operation) => (operation === 600 && attempt < 5 ? spread(operation) : undefined) },
          { capacityPerSecond: 200 },
        ),
      ),
    ).toEqual(['D1-attempts']);
  });
});

describe('the control of a storm', () => {
  it('is judged by the same rules as a run', () => {
    expect(controlFigures(storm())).toMatchObject({ bounded: true, recovered: true });
    expect(controlFigures(storm({ retry: (_, operation) => spread(operation) }))).toMatchObject({ bounded: false });
  });
});

describe('bounded-retries, among other checkers', () => {
  it('applies to runs with a storm, and does not affect the verdict of others', async () => {
    expect(boundedRetries.applies?.(stormRun())).toBe(true);
    const other = { ...stormRun(), faults: [], nemeses: ['pause-leader'] };
    expect((await composeVerdict(other, [boundedRetries], noLimits)).notExercised).toHaveProperty('bounded-retries');
  });
});
