import { describe, expect, it } from 'vitest';
import { resolveForTest } from '../../../config/test-support/index.ts';
import type { Deployment } from '../../../runs/deploy/deployment.ts';
import type { Run } from '../../../runs/run.ts';
import { calibrateLoad } from './calibration.ts';

/** A clock that moves only when all code under test is waiting for a timer. */
function createTime() {
  let nowMs = 0;
  const timers: { readonly atMs: number; readonly wake: () => void }[] = [];
  const sleep = (ms: number): Promise<void> => new Promise((wake) => timers.push({ atMs: nowMs + ms, wake }));
  return {
    now: () => nowMs * 1e6,
    sleep,
    async until<T>(promise: Promise<T>): Promise<T> {
      let over = false;
      void promise.then(
        () => (over = true),
        () => (over = true),
      );
      for (;;) {
        await new Promise((resolve) => setImmediate(resolve));
        const next = over ? undefined : timers.sort((a, b) => b.atMs - a.atMs).pop();
        if (next === undefined) return promise;
        nowMs = next.atMs;
        next.wake();
      }
    },
  };
}

const deployment = {
  nodes: [
    { name: 'payment-1', role: 'payment' },
    { name: 'payment-2', role: 'payment' },
    { name: 'order-1', role: 'order' },
  ],
  addresses: new Map(['payment-1', 'payment-2', 'order-1'].map((name) => [name, `http://${name}`])),
} as unknown as Deployment;

interface Setting {
  readonly workMs?: number;
  readonly fails?: boolean;
  /** Every second call gets no response in time. */
  readonly everySecondThrows?: boolean;
  readonly nemesis?: string;
  readonly rate?: string;
  readonly callsPerOperation?: Readonly<Record<string, number>>;
}

/** Calibrates against nodes that do one piece of work at a time. */
async function calibrate({
  workMs = 50,
  fails = false,
  everySecondThrows = false,
  nemesis = 'storm',
  rate,
  callsPerOperation = { payment: 0.5 },
}: Setting = {}) {
  const time = createTime();
  const queues = new Map<string, Promise<unknown>>();
  let calls = 0;
  const payment = (url: string): Promise<boolean> => {
    const turn = (queues.get(url) ?? Promise.resolve()).then(() => time.sleep(workMs));
    queues.set(url, turn);
    calls += 1;
    const throws = everySecondThrows && calls % 2 === 0;
    return turn.then(() => (throws ? Promise.reject(new Error('no answer within 5000 ms')) : !fails));
  };
  const notes: string[] = [];
  const config = resolveForTest({ flags: rate === undefined ? {} : { rate } });
  const run = {
    config: { ...config, nemeses: [{ name: nemesis, options: {} }] },
    registry: {
      nemeses: [
        { name: 'storm', needs: { calibration: () => ({ role: 'payment', offeredShare: 0.5 }) } },
        { name: 'pause-leader' },
      ],
    },
    target: { work: { payment } },
    workload: { callsPerOperation, defaults: { ratePerSecond: 30 } },
    observer: { phase: () => undefined, note: (text: string) => notes.push(text) },
    clock: time,
    seen: { cpu: [] },
    signal: new AbortController().signal,
  } as unknown as Run;
  return { calibrated: await time.until(calibrateLoad(run, deployment)), notes };
}

describe('calibration', () => {
  it('measures the capacity of all nodes of the role together, and calculates the load from it', async () => {
    const { calibrated, notes } = await calibrate();
    expect(calibrated?.calibration).toMatchObject({ role: 'payment', offeredPerSecond: 20 });
    expect(calibrated?.calibration.capacityPerSecond).toBeCloseTo(40, 0);
    expect(calibrated?.ratePerSecond).toBeCloseTo(40, 0);
    expect(notes.join()).toMatch(/capacity of payment: 40\.\d calls\/s; load: 40\.\d operations\/s/);
  });

  it('keeps a rate that the user set, and calculates how many calls it causes', async () => {
    const { calibrated } = await calibrate({ rate: '10' });
    expect(calibrated).toMatchObject({ ratePerSecond: 10, calibration: { offeredPerSecond: 5 } });
  });

  it('counts only calls that succeeded', async () => {
    await expect(calibrate({ fails: true })).rejects.toThrow("can't measure the capacity of payment");
  });

  it('keeps the default rate when the workload does not say how many calls it makes to the role', async () => {
    const { calibrated } = await calibrate({ callsPerOperation: {} });
    expect(calibrated?.ratePerSecond).toBe(30);
    expect(calibrated?.calibration).not.toHaveProperty('offeredPerSecond');
  });

  it('goes on when some calls get no response', async () => {
    const { calibrated } = await calibrate({ everySecondThrows: true });
    expect(calibrated?.calibration.capacityPerSecond).toBeGreaterThan(10);
    expect(calibrated?.calibration.capacityPerSecond).toBeLessThan(35);
  });

  it('is skipped when no fault needs it', async () => {
    expect((await calibrate({ nemesis: 'pause-leader' })).calibrated).toBeUndefined();
  });
});
