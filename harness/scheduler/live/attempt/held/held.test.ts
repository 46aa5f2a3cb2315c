import { expect, it } from 'vitest';
import type { Held } from '../../../../targets/index.ts';
import { HeldWork } from './index.ts';

const nothing = { changes: [], waiting: [], held: [] };
const message: Held = { table: 'broker/open', key: 'm', due: 'later', deliveries: 1 };

/** `heldAt`: by the second, which is negative before the attempt. A wait lasts at most a minute. */
async function attempt(heldAt: (seconds: number) => readonly Held[], outwaited = new Set<string>()) {
  let seconds = -1;
  const aged: unknown[] = [];
  const state = {
    held: async () => heldAt(seconds),
    age: async (rows: unknown[]) => aged.push(...rows) && rows.length,
  };
  const clock = { now: () => seconds * 1e9, sleep: async (ms: number) => void (seconds += ms / 1000) };
  const timesheet = { during: (_: string, wait: () => Promise<void>) => wait() };
  const work = await HeldWork.begin({
    ages: true,
    instance: { system: { state, clock, settler: { activity: { markChanged: () => undefined } } } },
    recorder: { timesheet, announce: () => undefined, notice: () => undefined },
    load: { reaperMs: 60_000 },
    outwaited,
  } as never);
  seconds = 0;
  const outwait = async () => [await work.outwait(nothing, async () => nothing), seconds];
  return { work, aged, outwait };
}

const between =
  (from: number, to: number, held = message) =>
  (seconds: number): readonly Held[] =>
    seconds >= from && seconds < to ? [held] : [];

it('waits until a message has come again', async () => {
  expect(await (await attempt(between(0, 30))).outwait()).toEqual(['moved', 30]);
});

it('calls a message held that outlasts the wait, and waits for its queue only once', async () => {
  const outwaited = new Set<string>();
  expect(await (await attempt(between(0, 999), outwaited)).outwait()).toEqual([{ isHeld: true }, 60]);
  expect(await (await attempt(between(0, 999), outwaited)).outwait()).toEqual([{ isHeld: true }, 0]);
});

it.each([
  ['is due and not taken', between(0, 999, { ...message, due: 'now' })],
  ['an earlier customer has left', between(-1, 999)],
])('excuses nothing by a message that %s', async (_, heldAt) => {
  expect(await (await attempt(heldAt)).outwait()).toEqual([{}, 0]);
});

it('calls a message stuck that keeps coming back, unless its broker will soon give up', async () => {
  const circling = { ...message, deliveries: 11 };
  expect(await (await attempt(between(0, 5, circling))).outwait()).toMatchObject([{ busy: { kind: 'work' } }, 0]);
  expect(await (await attempt(between(0, 5, { ...circling, deliveriesLeft: 9 }))).outwait()).toEqual(['moved', 5]);
});

it('makes a message due once for each of its deliveries', async () => {
  let deliveries = 1;
  const { work, aged } = await attempt((seconds) => (seconds < 0 ? [] : [{ ...message, deliveries }]));
  expect([await work.makeDue(nothing), await work.makeDue(nothing)]).toEqual([true, false]);
  deliveries = 2;
  expect([await work.makeDue(nothing), aged.length]).toEqual([true, 2]);
});
