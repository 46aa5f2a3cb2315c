import { expect, it } from 'vitest';
import { visitUnderFailures } from './inject.ts';

/** A caller whose every try fails sends a further request after `silentMs`, long after its customer has ended. */
async function missedAfter(silentMs: number): Promise<string | undefined> {
  let ms = 0;
  const faults = [
    { hits: 1, isHealed: false },
    { hits: 0, isHealed: false },
  ];
  const [first, second] = faults as [(typeof faults)[0], (typeof faults)[0]];
  const waitWhile = async (holds: () => boolean, limitMs: number): Promise<void> => {
    for (const untilMs = ms + limitMs; holds() && ms < untilMs; ms += 10) {
      await Promise.resolve();
      if (ms >= silentMs && !second.isHealed) second.hits = 1;
    }
  };
  const armed = [first, second].map((fault) => ({
    fault,
    heal: async () => {
      fault.isHealed = true;
      return { proofs: [{ claim: 'it hit', holds: fault.hits > 0 }] };
    },
  }));
  const system = {
    settler: { waitWhile, horizonMs: 40_000, activity: { untilQuiet: async () => undefined, markChanged() {} } },
    clock: { now: () => 1e6 * ms },
    signal: new AbortController().signal,
    arm: () => armed.shift(),
  };
  const instance = { system, seams: { begin() {} }, visit: async () => ({ steps: [] }) };
  const seam = { from: 'worker', to: 'engine', request: 'Complete', atMs: 0, callees: new Set() };
  const failure = { name: 'lost-response' };
  const planned = [
    { seam, kind: { failure, endsWithRetries: true } },
    { seam, kind: { failure } },
  ];
  const waits = { outlast: () => waitWhile(() => true, 40_000) };
  return (await visitUnderFailures(instance as never, { pauseMs: 0 } as never, planned as never, false, waits)).missed;
}

it('keeps a second fault in place for as long as the first fails every try, and not for good', async () => {
  expect([await missedAfter(31_000), await missedAfter(300_000)]).toEqual([undefined, expect.any(String)]);
});
