import { describe, expect, it } from 'vitest';
import type { Held } from '../../../../system/index.ts';
import { HeldWork, UsualDelays } from './index.ts';

const nothing = { changes: [], waiting: [], held: [] };
const message: Held = { table: 'broker/open', key: 'm', due: 'later', deliveries: 1 };

/** `heldAt`: by the second, which is negative before the attempt. A wait lasts at most a minute. */
async function attempt(
  heldAt: (seconds: number) => readonly Held[],
  more: object = {},
  isLockedAt = (_: number) => false,
) {
  let seconds = -1;
  const [aged, asked]: [unknown[], { name: string }[]] = [[], []];
  const state = {
    held: async () => heldAt(seconds),
    age: async (rows: unknown[]) => aged.push(...rows) && rows.length,
    expiring: async () => (isLockedAt(seconds) ? [{ table: 'cache/lock', key: 'a', endsMs: Date.now() }] : []),
  };
  const clock = { now: () => seconds * 1e9, sleep: async (ms: number) => (seconds += ms / 1000) };
  const timesheet = { during: (_: string, wait: () => Promise<void>) => wait() };
  const context = {
    faults: 'screened',
    ages: true,
    instance: { system: { state, clock, settler: { activity: { markChanged: () => undefined } } } },
    recorder: { timesheet, announce: () => undefined, notice: () => undefined, ask: (all: []) => asked.push(...all) },
    rulings: { isIgnored: () => false },
    load: { reaperMs: 60_000 },
    outwaited: new Set(),
    usualDelays: new UsualDelays(),
    ...more,
  };
  const work = await HeldWork.begin(context as never, context.faults as never);
  seconds = 0;
  const outwait = async () => [await work.outwait(nothing, async () => nothing), seconds];
  const outwaitRetries = async () => [await work.outwaitRetries(), seconds, asked.map(({ name }) => name)];
  return { work, aged, outwait, outwaitRetries };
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
  expect(await (await attempt(between(0, 999), { outwaited })).outwait()).toEqual([{ isHeld: true }, 60]);
  expect(await (await attempt(between(0, 999), { outwaited })).outwait()).toEqual([{ isHeld: true }, 0]);
});

it('makes nothing due without a fault, so a vain wait there spares none after a fault', async () => {
  const outwaited = new Set<string>();
  const withFaults = (faults: string) => attempt(between(0, 999), { outwaited, faults });
  const { work, aged, outwait } = await withFaults('none');
  expect([await work.makeDue(nothing), aged, await outwait()]).toEqual([false, [], [{ isHeld: true }, 60]]);
  expect(await (await withFaults('none')).outwait()).toEqual([{ isHeld: true }, 0]);
  expect(await (await withFaults('screened')).outwait()).toEqual([{ isHeld: true }, 60]);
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

it('counts no delivery that a lasting fault has caused', async () => {
  const { work, outwait } = await attempt(between(0, 5, { ...message, deliveries: 27 }));
  await work.forgetDeliveries();
  expect(await outwait()).toEqual(['moved', 5]);
});

it('needs fewer deliveries in a queue where a message has circled, but not for a confirmation', async () => {
  const outwaited = new Set<string>();
  const after = async (deliveries: number, faults: string) =>
    (await (await attempt(between(0, 5, { ...message, deliveries }), { outwaited, faults })).outwait())[0] === 'moved';
  const waits = [
    await after(4, 'screened'),
    await after(11, 'screened'),
    await after(4, 'screened'),
    await after(4, 'repeated'),
  ];
  expect(waits).toEqual([true, false, false, true]);
});

it('makes a message due once for each of its deliveries', async () => {
  let deliveries = 1;
  const { work, aged } = await attempt((seconds) => (seconds < 0 ? [] : [{ ...message, deliveries }]));
  expect([await work.makeDue(nothing), await work.makeDue(nothing)]).toEqual([true, false]);
  deliveries = 2;
  expect([await work.makeDue(nothing), aged.length]).toEqual([true, 2]);
});

it('neither hurries a message again, nor calls it stuck, while a new lock may keep it from its work', async () => {
  let deliveries = 1;
  const heldAt = (seconds: number) => between(0, 5, { ...message, deliveries })(seconds);
  const { work, outwait } = await attempt(heldAt, {}, (seconds) => seconds >= 0);
  expect(await work.makeDue(nothing)).toBe(true);
  deliveries = 2;
  expect(await work.makeDue(nothing)).toBe(false);
  deliveries = 11;
  expect(await outwait()).toEqual(['moved', 5]);
});

it('makes a job in a store due once, and again only while a new lock may put it off', async () => {
  const waiting = [{ table: 'cache/retry', key: 'job', kind: 'queue', is: 'added', cells: new Map() } as const];
  const roundsWith = async (isLocked: boolean) => {
    const { work } = await attempt(
      () => [],
      {},
      (seconds) => isLocked && seconds >= 0,
    );
    return [
      await work.makeDue({ changes: waiting, waiting, held: [] }),
      await work.makeDue({ changes: waiting, waiting, held: [] }),
    ];
  };
  expect([await roundsWith(false), await roundsWith(true)]).toEqual([
    [true, false],
    [true, true],
  ]);
});

it.each([
  [true, {}],
  [false, { isHeld: true }],
])('takes a pending entry that no reaper frees for lost only with ageing (%s)', async (ages, expected) => {
  const { outwait } = await attempt(between(0, 999, { ...message, due: 'by a reaper' }), { ages });
  expect(await outwait()).toEqual([expected, 60]);
});

it('gives up on a message that keeps coming slowly', async () => {
  const { outwait } = await attempt((seconds) =>
    between(0, 999, { ...message, deliveries: Math.floor(seconds / 50) })(seconds),
  );
  const waits = [await outwait(), await outwait(), await outwait()];
  expect(waits).toEqual([
    ['moved', 50],
    ['moved', 100],
    [{ isHeld: true }, 121],
  ]);
});

describe('a delayed message behind an ending that looks right', () => {
  const delayed: Held = { table: 'broker/orders', key: 'delayed', due: 'later', isDelay: true };

  it.each([
    ['is waited for', between(0, 30, delayed), [true, 30, []]],
    ['is a question if it outlasts the wait', between(0, 999, delayed), [false, 60, ['broker/orders/delayed']]],
    ['is usual if it was there before the first fault', between(-1, 999, delayed), [false, 0, []]],
  ])('%s', async (_, heldAt, expected) => {
    expect(await (await attempt(heldAt)).outwaitRetries()).toEqual(expected);
  });

  it.each([
    ['on another route', { key: 'publish later invoice' }, true],
    ['with quite another delay', { delayMs: 30_000 }, true],
    ['with about the same delay', { delayMs: 3_000_000 }, false],
  ])('beside a usual one, %s, is waited for: %s', async (_, other, isAwaited) => {
    const usual = { ...delayed, key: 'publish later reminder', delayMs: 3_600_000 };
    const heldAt = (seconds: number) => [usual, ...between(0, 30, { ...usual, ...other })(seconds)];
    expect(await (await attempt(heldAt)).outwaitRetries()).toEqual([isAwaited, isAwaited ? 30 : 0, []]);
  });

  it('is not hidden by that of an earlier trial', async () => {
    const usualDelays = new UsualDelays();
    await attempt(() => [], { usualDelays });
    expect(await (await attempt(between(-1, 30, delayed), { usualDelays })).outwaitRetries()).toEqual([true, 30, []]);
  });
});
