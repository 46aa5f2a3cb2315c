import { expect, it } from 'vitest';
import { createRecorder } from '../../../../core/history/index.ts';
import { awaitRareChange } from './rare-change.ts';

/** A virtual clock: each sleep lets clients begin what they planned until then. Returns how long the fault waited. */
async function waitedMs(beginAt: Readonly<Record<number, string>>): Promise<number> {
  let now = 0;
  let process = 0;
  const recorder = createRecorder({ now: () => now * 1e6 });
  const begin = (f: string) => recorder.append({ process: process++, type: 'invoke', f, value: null });
  for (const f of ['place', 'place', 'read', 'cancel', 'place']) begin(f);
  const sleep = async (ms: number) => {
    const until = now + ms;
    for (now += 1; now < until; now += 1) {
      const f = beginAt[now];
      if (f !== undefined) begin(f);
    }
  };
  const moment = { operations: recorder.operations, isPure: (f: string) => f === 'read', random: () => 0.5, sleep };
  await awaitRareChange(moment, new AbortController().signal);
  return now;
}

it('begins a fault soon after the change that clients make most rarely', async () => {
  expect(await waitedMs({ 3: 'place', 33: 'read', 101: 'cancel' })).toBe(105 + 40);
});

it('begins a fault after a second when no such change comes', async () => {
  expect(await waitedMs({ 3: 'place', 33: 'read' })).toBe(1000);
});
