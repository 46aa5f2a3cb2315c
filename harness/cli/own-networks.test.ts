/** Which runs get networks of their own, and which are refused. Real ones are in `tests/own-networks.deep.test.ts`. */
import { expect, it, vi } from 'vitest';
import type { Obstacle } from '../../drivers/index.ts';
import { resolvedConfigSchema } from '../config/index.ts';
import { registry } from '../registry.ts';
import type { CommandContext } from './command.ts';
import { runInOwnNetworks } from './own-networks.ts';

const withPorts = {
  ...registry.targets[0],
  name: 'database',
  ports: { order: { port: 5432 } },
} as (typeof registry.targets)[number];
const config = resolvedConfigSchema.parse({
  target: 'reference',
  workload: 'orders',
  nemeses: [{ name: 'none', options: {} }],
  timeMs: 1000,
  seed: 1,
  failFast: false,
  driver: 'local',
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  leaseMs: 2000,
  reporters: [],
  json: false,
  quiet: false,
  verbose: false,
  allowUnknown: false,
  runsDirectory: 'runs',
  name: 'a',
});

const outcomeFor = (changes: Partial<typeof config>, environment = {}, obstacle?: Obstacle) => {
  const runAgain = vi.fn(() => Promise.resolve(7));
  const drivers = registry.drivers.map((driver) =>
    driver.ownNetworks === undefined
      ? driver
      : { ...driver, ownNetworks: { ...driver.ownNetworks, obstacle: () => Promise.resolve(obstacle) } },
  );
  const context = {
    environment,
    runAgain,
    registry: { ...registry, drivers, targets: [...registry.targets, withPorts] },
  };
  return runInOwnNetworks([{ ...config, ...changes }], context as unknown as CommandContext);
};

it('goes on in the same process if the target names no ports, if the networks are shared, and inside them', async () => {
  expect(await outcomeFor({})).toBeUndefined();
  expect(await outcomeFor({ target: 'database', network: 'shared' })).toBeUndefined();
  expect(await outcomeFor({ target: 'database' }, { SEAMPROOF_OWN_NETWORKS: '1' })).toBeUndefined();
  expect(await outcomeFor({ target: 'database', driver: 'docker', attach: 'project' })).toBeUndefined();
});

it('runs the command again in a place of its own if the target names ports, also for containers', async () => {
  expect(await outcomeFor({ target: 'database' })).toBe(7);
  expect(await outcomeFor({ target: 'database', driver: 'docker' })).toBe(7);
  expect(await outcomeFor({ network: 'own', driver: 'docker' })).toBe(7);
});

it('goes on where that is impossible if nodes get addresses anyway; containers do not, and the reason is named', async () => {
  const obstacle = { reason: 'only root may', advice: 'sudo' };
  expect(await outcomeFor({ target: 'database' }, {}, obstacle)).toBeUndefined();
  await expect(outcomeFor({ target: 'database', network: 'own' }, {}, obstacle)).rejects.toThrow('only root may');
  await expect(outcomeFor({ target: 'database', driver: 'docker' }, {}, obstacle)).rejects.toMatchObject({
    message: expect.stringContaining('only root may'),
    advice: 'sudo',
  });
});

it.each([
  [{ network: 'own', driver: 'ssh' }, 'the driver is ssh'],
  [{ network: 'own', basePort: 4000 }, '--base-port is 4000'],
  [{ target: 'database', basePort: 4000 }, '--base-port is 4000'],
] as const)('refuses %o', async (changes, message) => {
  await expect(outcomeFor(changes)).rejects.toThrow(message);
});
