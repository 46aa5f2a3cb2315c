import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { sharedLedJobs } from '../../parts/led-jobs.ts';
import { LinkMeter } from '../link-meter.ts';
import { BackgroundSampler } from './background.ts';
import { linkSamples } from './links.ts';
import { QueueSampler } from './queues.ts';
import { RepeatSampler } from './repeats.ts';

const newMeter = (): LinkMeter =>
  new LinkMeter(['api', 'db', 'worker-1', 'worker-2'].map((name) => ({ name, role: name.replace(/-\d/, '') })));

/** A write for the customer `c`, which the meter has counted. */
function write(meter: LinkMeter, from: string, second: number, more: Partial<TrafficRecord> = {}): TrafficRecord {
  const record: TrafficRecord = {
    ...{ id: 0, edge: `${from}->db`, from, to: 'db', method: 'INSERT', path: '', requestBytes: 1, responseBytes: 1 },
    ...{ receivedAt: second * 1e9, endedAt: second * 1e9, outcome: 'completed', faults: [] },
    ...{ effect: 'applied', journeys: ['c'], ...more },
  };
  meter.add(record);
  return record;
}

describe('the signals of a link that usually has one request a second', () => {
  function signalsOf(more: Partial<TrafficRecord>) {
    const meter = newMeter();
    for (let second = 0; second < 10; second++) write(meter, 'api', second);
    const ended = Array.from({ length: 16 }, (_, at) => write(meter, 'api', 10 + at / 4, { endedAt: 30e9, ...more }));
    const samples = linkSamples(ended, 30e9, meter, { from: 0, to: 10 });
    expect(new Set(samples.map(({ time }) => time))).toEqual(new Set([30e9]));
    return Object.fromEntries(samples.map(({ name, value }) => [name, value]));
  }

  it('show retries when they time out, however late that is', () => {
    expect(signalsOf({ outcome: 'caller-closed' })).toEqual({
      link_amplification: 4,
      link_error_ratio: 1,
      link_p99_seconds: 20,
    });
  });

  it('take long polls that succeed neither for retries nor for latency', () => {
    expect(signalsOf({ purpose: 'idle' })).toEqual({ link_amplification: 1, link_error_ratio: 0 });
  });
});

describe('background work', () => {
  it.each([
    ['a leader that stays', '111111|11....11', 0],
    ['a successor, and then a stale write', '111111|1....2221222', 1],
    ['a leader that comes back', '111111|1....222....11', 2],
    ['workers that share jobs', '112121|1....2222111122', undefined],
    ['too little work to tell', '1....1|1.......2', undefined],
  ])('counts the takeovers of %s', (_, turns, expected) => {
    const meter = newMeter();
    const sampler = new BackgroundSampler(meter, {});
    // Each character is half a second, with the worker that writes in it. The faults begin at the bar.
    const samples = [...turns].flatMap((turn, at) =>
      sampler.next(
        /\d/.test(turn) ? [write(meter, `worker-${turn}`, at / 2)] : [],
        at * 0.5e9,
        at < turns.indexOf('|'),
      ),
    );
    expect(samples.findLast(({ name }) => name === 'takeovers_total')?.value).toBe(expected);
  });

  it('has the leaders of the first lane in one that has no time without faults', () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-led-jobs-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const takeoversIn = (turns: string, isFirstLane: boolean) => {
      const meter = newMeter();
      const sampler = new BackgroundSampler(meter, {
        ledJobs: sharedLedJobs(path.join(folder, 'claims'), isFirstLane),
      });
      const samples = [...turns].flatMap((turn, at) =>
        sampler.next(/\d/.test(turn) ? [write(meter, `worker-${turn}`, at / 2)] : [], at * 0.5e9, turn !== '|'),
      );
      return samples.findLast(({ name }) => name === 'takeovers_total')?.value;
    };
    const ofSecond = '.22....11';
    expect([takeoversIn(ofSecond, false), takeoversIn('111111|', true), takeoversIn(ofSecond, false)]).toEqual([
      undefined,
      0,
      1,
    ]);
  });

  it('is not what a service writes for a request, and lags from the end of its customer', () => {
    const meter = newMeter();
    const sampler = new BackgroundSampler(meter, { servedAt: new Map([['c', 2e9]]) });
    expect(sampler.next([write(meter, 'api', 1), write(meter, 'client', 2, { to: 'api' })], 2e9, true)).toEqual([]);
    expect(
      sampler.next([write(meter, 'worker-1', 5), write(meter, 'worker-2', 6, { status: 503 })], 6e9, true),
    ).toMatchObject([
      { name: 'background_writes', node: 'worker-1', value: 1 },
      { name: 'effect_lag_seconds', value: 3, time: 6e9 },
    ]);
  });
});

it('takes only the repeat of a failed request for a retry, and counts a key that has arrived twice', () => {
  const meter = newMeter();
  const call = (second: number, more = {}) =>
    write(meter, 'api', second, { idempotencyKey: 'k', forwardedAt: second * 1e9, ...more });
  const ended = [call(1, { status: 503 }), call(2), call(3, { idempotencyKey: 'next' }), write(meter, 'api', 4)];
  expect(new RepeatSampler(meter.roleOf).next(ended, 5e9)).toMatchObject([
    { name: 'link_retry_ratio', labels: { link: 'api->db' }, value: 0.25 },
    { name: 'repeated_keys_total', value: 1 },
  ]);
});

it('measures the lag of a queue from the publish to the delivery, and only for a message that it has seen', () => {
  const meter = newMeter();
  const sampler = new QueueSampler(meter.roleOf, {});
  const delivery = (second: number) =>
    write(meter, 'worker-1', second, { purpose: 'delivery', name: 'deliver orders' });
  expect(sampler.next([write(meter, 'api', 1, { name: 'publish orders' })], 2e9)).toEqual([]);
  expect(sampler.next([delivery(4)], 4e9)).toMatchObject([{ labels: { queue: 'db/orders' }, value: 3 }]);
  expect(sampler.next([delivery(6)], 6e9)).toEqual([]);
});
