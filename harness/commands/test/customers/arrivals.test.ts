import { expect, it, vi } from 'vitest';
import type { Run } from '../../../runs/index.ts';
import { Arrivals } from './arrivals.ts';

it('gives each storm 30 customers, however slowly those of the one before have drained', async () => {
  let now = 0;
  const run = {
    ...{ config: { rate: 1 }, plan: { faults: [] }, target: {}, seen: { traffic: {} } },
    clock: { now: () => now },
  } as unknown as Run;
  const arrivals = new Arrivals({ run, deployment: { nodes: [] } } as never, []);
  arrivals.chooseRate({ ratePerSecond: 1, capacity: 5, size: 6, writes: undefined });
  const counts: number[] = [];
  vi.spyOn(arrivals, 'during').mockImplementation((_crowd, work, share = 0) =>
    work().finally(() => {
      counts.push(Math.round(8 * (1 + share)));
      now += 20e9;
    }),
  );
  const storm = async (): Promise<void> => run.seen.traffic?.surge?.begin(Promise.resolve());
  for (let made = 0; made < 2; made += 1) await arrivals.withSurge({} as never, 8000, storm);
  expect(counts).toEqual([31, 31]);
});

it.each([
  ['a whole plan', { isAll: true }, false],
  ['a plan with --rate', { isAll: true, rate: 1 }, true],
  ['storms alone', {}, true],
])('in %s, a customer joins the full backlog of a storm only as long as that helps', async (_, config, joins) => {
  let now = 0;
  const run = {
    ...{ config, plan: { faults: [] }, target: {}, seen: { traffic: {} }, observer: { note: () => undefined } },
    clock: { now: () => now },
  } as unknown as Run;
  const arrivals = new Arrivals({ run, deployment: { nodes: [] } } as never, []);
  arrivals.chooseRate({ ratePerSecond: 1, capacity: 5, size: 6, writes: undefined });
  const during = vi.spyOn(arrivals, 'during').mockImplementation((_crowd, work) => work());
  const hasRoom = (running: number) => arrivals.hasRoomIn({ running } as never);
  await arrivals.withSurge({} as never, 8000, async () => {
    run.seen.traffic?.surge?.begin(Promise.resolve());
    expect(hasRoom(50), 'while the callee fails').toBe(true);
    await during.mock.results[0]?.value;
    expect([hasRoom(35), hasRoom(50)], 'after it').toEqual([true, joins]);
    now += 66e9;
    expect(hasRoom(50), 'after half of the time to recover').toBe(true);
  });
});

it.each([
  ['cheap customers', { capacity: 40 }, true, 2.5],
  ['costly ones', { capacity: 8 }, true, 0.8],
  ['very costly ones', { capacity: 2 }, true, 0.5],
  ['a slow system', { capacity: 2, ratePerSecond: 0.2 }, true, 0.2],
  ['costly ones without other trials', { capacity: 8 }, false, 2.5],
])('leaves the cores to the other trials of a whole plan: %s', (_, rehearsed, isAll, rate) => {
  const plan = { faults: [{ nemesis: 'retry-storm' }] };
  const registry = { nemeses: [{ name: 'retry-storm', needs: { steadyLoad: true } }] };
  const run = { config: { isAll }, plan, registry, target: {}, seen: { cpu: [] }, observer: { note: () => undefined } };
  const arrivals = new Arrivals({ run, deployment: { nodes: [] } } as never, []);
  arrivals.chooseRate({ ratePerSecond: 3, size: 6, writes: undefined, ...rehearsed });
  expect(arrivals.rate).toBe(rate);
});
