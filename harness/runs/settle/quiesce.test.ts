import { describe, expect, it } from 'vitest';
import { awaitQuiet, type Quiescence } from './quiesce.ts';

/** Uses a clock that moves only during sleeps. `pendingWorkAt` gets the time of that clock in seconds. */
async function quiesce(
  pendingWorkAt: (seconds: number) => string | undefined,
  {
    standstills = [],
    interruptedAtS = Number.POSITIVE_INFINITY,
  }: { standstills?: readonly { readonly atS: number; readonly forS: number }[]; interruptedAtS?: number } = {},
): Promise<Quiescence & { readonly tookS: number }> {
  let ns = 0;
  const result = await awaitQuiet({
    pendingWork: async () => pendingWorkAt(ns / 1e9),
    now: () => ns,
    sleep: async (ms) => {
      ns += ms * 1e6;
      const standstill = standstills.find(({ atS }) => ns >= atS * 1e9 && ns - ms * 1e6 < atS * 1e9);
      if (standstill !== undefined) ns = Math.max(ns, (standstill.atS + standstill.forS) * 1e9);
    },
    patience: () =>
      ns >= interruptedAtS * 1e9 ? { noProgressMs: 3000, limitMs: 5000 } : { noProgressMs: 25_000, limitMs: 180_000 },
    harnessStalledNs: () =>
      standstills.reduce((sum, { atS, forS }) => (ns >= (atS + forS) * 1e9 ? sum + forS * 1e9 : sum), 0),
  });
  return { ...result, tookS: ns / 1e9 };
}

describe('awaitQuiet', () => {
  it('ends at once when there is no unfinished work', async () => {
    expect(await quiesce(() => undefined)).toEqual({ unchangedForMs: 0, tookS: 0 });
  });

  it('waits as long as there is progress, however slow', async () => {
    const result = await quiesce((seconds) =>
      seconds < 90 ? `${9 - Math.floor(seconds / 10)} orders in progress` : undefined,
    );
    expect(result.pendingWork).toBeUndefined();
    expect(result.tookS).toBeGreaterThanOrEqual(90);
  });

  it('gives up on work without progress, and returns how long there was none', async () => {
    const result = await quiesce((seconds) => (seconds < 10 ? '2 orders in progress' : '1 order in progress'));
    expect(result.pendingWork).toBe('1 order in progress');
    expect(result.unchangedForMs).toBeGreaterThanOrEqual(25_000);
    expect(result.tookS).toBeLessThan(40);
  });

  it('gives up on a target that never finishes, and does not report its work as unchanged', async () => {
    const result = await quiesce((seconds) => `step ${Math.floor(seconds)}`);
    expect(result.tookS).toBeGreaterThanOrEqual(180);
    expect(result.unchangedForMs).toBeLessThan(25_000);
  });

  it('does not take the target for quiet when it cannot be asked', async () => {
    let asked = 0;
    const result = await awaitQuiet({
      pendingWork: () => (asked++ === 0 ? Promise.reject(new Error('no node responded')) : Promise.resolve(undefined)),
      now: () => asked,
      sleep: () => Promise.resolve(),
      patience: () => ({ noProgressMs: 25_000, limitMs: 180_000 }),
      harnessStalledNs: () => 0,
    });
    expect(asked).toBe(2);
    expect(result.pendingWork).toBeUndefined();
  });

  it('does not count time without progress while the harness and its proxies were stalled', async () => {
    // The work ends 2 s after the harness continues.
    const result = await quiesce((seconds) => (seconds < 63 ? '1 order in progress' : undefined), {
      standstills: [{ atS: 1, forS: 60 }],
    });
    expect(result.pendingWork).toBeUndefined();
    const stuck = await quiesce(() => '1 order in progress', { standstills: [{ atS: 1, forS: 60 }] });
    expect(stuck.pendingWork).toBe('1 order in progress');
    expect(stuck.tookS).toBeGreaterThanOrEqual(86);
  });

  it('does not count a stall of the harness towards the total limit', async () => {
    const result = await quiesce((seconds) => (seconds < 320 ? `step ${Math.floor(seconds)}` : undefined), {
      standstills: [{ atS: 10, forS: 200 }],
    });
    expect(result.pendingWork).toBeUndefined();
  });

  it('ends soon after an interruption, however long it would have waited', async () => {
    const result = await quiesce((seconds) => `step ${Math.floor(seconds)}`, { interruptedAtS: 20 });
    expect(result.tookS).toBeLessThan(23);
    expect(result.unchangedForMs).toBeLessThan(3000);
  });

  it('does not report work as unchanged while the target cannot be asked', async () => {
    const result = await quiesce((seconds) => {
      if (seconds < 2) return '9 orders in progress';
      throw new Error('no node responded');
    });
    expect(result.pendingWork).toBe("it can't be asked for unfinished work: no node responded");
    expect(result.tookS).toBeGreaterThanOrEqual(25);
    expect(result.unchangedForMs).toBeLessThan(2000);
  });

  it('reports no progress between two equal answers, even when requests in between failed', async () => {
    const result = await quiesce((seconds) => {
      if (seconds > 3 && seconds < 20) throw new Error('no node responded');
      return '1 order in progress';
    });
    expect(result.unchangedForMs).toBeGreaterThanOrEqual(40_000);
  });
});
