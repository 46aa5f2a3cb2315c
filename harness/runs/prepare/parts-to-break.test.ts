import { describe, expect, it } from 'vitest';
import type { Obstacle } from '../../../drivers/index.ts';
import { resolveConfig } from '../../config/index.ts';
import { problemOf, testCatalogue } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { completeTarget } from '../../system/complete-target.ts';
import { partsToBreak } from './parts-to-break.ts';

const reference = registry.targets[0] as typeof database;
const database = completeTarget(
  {
    name: 'shop',
    nodes: { db: 1 },
    clientRole: 'db',
    ports: { db: { port: 5432 } },
    start: () => ({ argv: ['db'], env: {} }),
  },
  registry.conventions,
);

function partsFor(
  nemesis: string,
  {
    target = database,
    obstacle,
    ...flags
  }: { target?: typeof database; obstacle?: Obstacle; [flag: string]: unknown } = {},
) {
  const config = resolveConfig({
    flags: { nemesis, time: '60', ...flags } as Record<string, string>,
    environment: {},
    catalogue: { ...testCatalogue, nemeses: registry.nemeses },
    drawSeed: () => 1,
    readText: () => '',
    readSchedule: () => undefined as never,
  });
  const drivers = registry.drivers.map((driver) =>
    driver.name === 'local' ? { ...driver, obstacleTo: () => obstacle } : driver,
  );
  const faults = config.nemeses.map(({ name, options }) => ({ id: name, nemesis: name, atMs: 0, options }));
  return partsToBreak(faults, config, target, { ...registry, drivers });
}

describe('faults of clocks and disks', () => {
  it('are left to the driver if the target has no switch for them', () => {
    expect([...partsFor('lose-unsynced-writes,kill')]).toEqual(['disk']);
    expect([...partsFor('kill')]).toEqual([]);
    expect([...partsFor('lose-unsynced-writes', { target: reference })]).toEqual([]);
  });

  it.each([
    [{ obstacle: { reason: 'only root can', advice: 'use sudo' } }, 'only root can', 'use sudo'],
    [{ network: 'shared' }, 'they share this machine', '--network own'],
    [{ driver: 'docker' }, 'the driver docker has no way to', '--driver local'],
  ])('are refused by name, with what to do, where the driver can not make them: %j', (given, reason, advice) => {
    const problem = problemOf(() => partsFor('lose-unsynced-writes', given));
    expect(problem).toMatchObject({ code: 'unsupported-fault', advice });
    expect(problem.happened).toMatch(`lose-unsynced-writes can't break the nodes of shop: ${reason}`);
  });
});

it('refuses to lose packets between an application and containers', () => {
  const target = { ...database, project: { application: {} } } as typeof database;
  expect(problemOf(() => partsFor('packet-loss', { target, driver: 'docker' })).advice).toMatch('--driver local');
});
