import { expect, it } from 'vitest';
import { planScore } from '../../commands/test/several/score/index.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { prepare } from '../../runs/index.ts';
import { loadCatalogue } from '../catalogue.ts';
import { withFittingNemeses } from './fitting.ts';

it('every run of the score injects at least one fault, except with the nemesis none', async () => {
  const catalogue = await loadCatalogue(registry);
  const fitting = withFittingNemeses(catalogue, registry);
  const plan = planScore({
    catalogue: fitting,
    names: [],
    seeds: [1],
    withBugs: true,
    withReference: true,
  });
  const prepared = await Promise.all(plan.map(({ flags }) => prepare(resolveForTest({ catalogue, flags }), registry)));
  const withoutFault = plan.filter((_, at) => prepared[at]?.plan.faults.length === 0);
  expect(new Set(withoutFault.map(({ flags }) => flags['nemesis']))).toEqual(new Set(['none']));
  expect(plan.length).toBeGreaterThan(fitting.bugs.length + fitting.nemeses.length);
});

it.each([
  ['HTTP alone', {}, false],
  ['a database', { db: { port: 5432, protocol: 'postgres' } }, false],
  ['a broker', { broker: { port: 5672, protocol: 'amqp' } }, true],
])('keeps only faults that a protocol of the pipeline allows: %s', async (_, ports, hasRedelivery) => {
  const targets = registry.targets.map((target) => ({ ...target, ports }));
  const { nemeses } = withFittingNemeses(await loadCatalogue(registry, []), { ...registry, targets });
  const names = nemeses.map(({ name }) => name);
  expect(names.includes('redelivery')).toBe(hasRedelivery);
  expect(names).toEqual(expect.arrayContaining(['kill', 'duplicate', 'error-burst', 'lost-response']));
});
