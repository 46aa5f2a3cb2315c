import { describe, expect, it } from 'vitest';
import type { RunEvidence, SignalSample } from '../../../core/evidence/index.ts';
import type { Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { judgeThresholds } from './index.ts';
import { parseThreshold } from './threshold.ts';

const judge = (text: string, evidence: Partial<Pick<RunEvidence, 'signals' | 'history' | 'windows'>>) =>
  judgeThresholds([text], { signals: [], history: [], windows: [], ...evidence } as unknown as RunEvidence)[0];

const sample = (node: string, name: string, value: number | undefined, le?: string): SignalSample => ({
  time: 0,
  node,
  name,
  ...defined({ value }),
  ...(le === undefined ? {} : { labels: { le } }),
});

describe('a threshold', () => {
  it('on a histogram is compared with the percentile of all observations during the run, on all nodes together', () => {
    const buckets = (node: string, counts: readonly number[]) =>
      ['0.1', '0.2', '+Inf'].map((le, at) => sample(node, 'quorum_write_seconds_bucket', counts[at], le));
    // Node a has 50 observations from before the run. During the run there are 90 up to 0.1 s and 10 up to 0.2 s.
    const signals = [
      ...buckets('a', [0, 0, 50]),
      ...buckets('a', [50, 60, 110]),
      ...buckets('b', [0, 0, 0]),
      ...buckets('b', [40, 40, 40]),
    ];
    expect(judge('quorum_write_seconds:p(95)<0.2', { signals })).toMatchObject({
      value: expect.closeTo(0.15),
      crossed: false,
    });
    expect(judge('quorum_write_seconds:p(95)<0.12', { signals })).toMatchObject({ crossed: true });
  });

  it('on a counter is compared with its increase, also when a node restarts and counts from zero', () => {
    const signals = [7, 9, 2].map((value) => sample('a', 'leader_changes_total', value));
    expect(judge('leader_changes_total:count<4', { signals })).toMatchObject({ value: 4, crossed: true });
    expect(judge('leader_changes_total:count<=4', { signals })).toMatchObject({ crossed: false });
  });

  it('on a counter is compared with 0 as long as a responding node does not export the counter', () => {
    const responded = [0, 1, 2].map((time) => ({ ...sample('a', 'up', 1), time }));
    const shed = { ...sample('a', 'requests_shed_total', 5), time: 2 };
    expect(judge('requests_shed_total:count<1', { signals: responded })).toMatchObject({ value: 0, crossed: false });
    expect(judge('requests_shed_total:count<1', { signals: [...responded, shed] })).toMatchObject({
      value: 5,
      crossed: true,
    });
    expect(judge('requests_shed_total:count<1', { signals: [sample('a', 'up', undefined)] })).toMatchObject({
      crossed: true,
    });
  });

  it('looks only at the load, not at the time before and after it', () => {
    const signals = [90, 3, 80].map((value, time) => ({ ...sample('a', 'consumer_lag_events', value), time }));
    const windows = [
      { name: 'deploy', from: 0, to: 0.5 },
      { name: 'warm-up', from: 0.5, to: 1 },
      { name: 'clean-before', from: 1, to: 1.5 },
      { name: 'quiesce', from: 1.5, to: 2 },
    ] as const;
    expect(judge('consumer_lag_events:max<8', { signals, windows })).toMatchObject({ value: 3, crossed: false });
  });

  it('on a gauge is compared with its highest or lowest value', () => {
    const signals = [3, undefined, 8].map((value) => sample('a', 'consumer_lag_events', value));
    expect(judge('consumer_lag_events:max<8', { signals })).toMatchObject({ value: 8, crossed: true });
    expect(judge('consumer_lag_events:min>=3', { signals })).toMatchObject({ value: 3, crossed: false });
  });

  it('is crossed when nothing was measured', () => {
    expect(judge('consumer_lag_events:max<8', {})).toEqual({ text: 'consumer_lag_events:max<8', crossed: true });
    expect(judge('operation_seconds:p(99)<1', {})).toMatchObject({ crossed: true });
  });

  it('on the duration of operations counts from when an operation was meant to begin', () => {
    const operation = (process: number, type: 'ok' | 'fail' | 'info', seconds: number) => [
      { process, type: 'invoke', time: 5e9, intended: 4e9 },
      { process, type, time: (4 + seconds) * 1e9 },
    ];
    const history = [
      ...operation(0, 'ok', 2),
      ...operation(1, 'ok', 3),
      ...operation(2, 'fail', 9),
    ] as unknown as readonly Operation[];
    expect(judge('operation_seconds:p(99)<2.5', { history })).toMatchObject({ value: 3, crossed: true });
    expect(judge('operation_failed_ratio:max<0.5', { history })).toMatchObject({
      value: expect.closeTo(1 / 3),
      crossed: false,
    });
    const withTimeout = [...history, ...(operation(3, 'info', 10) as unknown as readonly Operation[])];
    expect(judge('operation_seconds:p(99)<5', { history: withTimeout })).toMatchObject({ value: 10, crossed: true });
  });
});

describe('a threshold on a signal of the proxies', () => {
  const errors = (link: string, value: number) => ({
    ...sample('proxies', 'link_error_ratio', value),
    labels: { link },
  });
  const signals = [sample('a', 'up', 1), errors('api->db', 0), errors('api->pay.example', 1)];

  it('limits all links, or the one that it names', () => {
    expect(judge('link_error_ratio:max<0.1', { signals })).toMatchObject({ value: 1, crossed: true });
    expect(judge('link_error_ratio{link:api->db}:max<0.1', { signals })).toMatchObject({ value: 0, crossed: false });
  });

  it.each(['link_error_ratio{link:api->bd}:max<1', 'takeovers_total:count<1', 'effect_lag_seconds:max<1'])(
    'is crossed if nothing was measured: %s',
    (text) => expect(judge(text, { signals })).toEqual({ text, crossed: true }),
  );

  it('counts the lag of a backlog that drains after the load', () => {
    const late = { ...sample('proxies', 'effect_lag_seconds', 9), time: 20 };
    const windows = [{ name: 'faults', from: 0, to: 10 }] as const;
    expect(judge('effect_lag_seconds:max<5', { signals: [late], windows })?.value).toBe(9);
  });

  it.each([
    ['link_error_ratio{db}:max<1', 'names no link'],
    ['link_error_ratio{}:max<1', 'names no link'],
    ['operation_seconds{link:a->b}:p(99)<1', 'not measured for each link'],
  ])('refuses %s', (text, problem) => {
    expect(parseThreshold(text)).toMatchObject({ problem: expect.stringContaining(problem) });
  });
});
