import { expect, it } from 'vitest';
import { replayCommand, resolveConfig } from '../config/index.ts';
import { registry } from '../registry.ts';
import { loadCatalogue } from './catalogue.ts';

it.each([
  [{}, undefined],
  [{ workload: 'stock' }, 'bursts'],
  [{ nemesis: 'random-pair' }, 'mixed'],
  [{ workload: 'stock', nemesis: 'random-pair' }, 'bursts'],
  [{ workload: 'stock', arrivals: 'poisson' }, 'poisson'],
])('with %o, arrivals are %s, and the command that repeats the run says so', async (flags, arrivals) => {
  const catalogue = await loadCatalogue(registry, []);
  const unused = () => expect.unreachable();
  const config = resolveConfig({
    catalogue,
    flags,
    environment: {},
    drawSeed: () => 1,
    readSchedule: unused,
    readText: unused,
  });
  expect(config.arrivals).toBe(arrivals);
  expect(/--arrivals (\w+)/.exec(replayCommand(config, catalogue.nemeses))?.[1]).toBe(arrivals);
});
