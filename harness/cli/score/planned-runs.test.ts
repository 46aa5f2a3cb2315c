import { expect, it } from 'vitest';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { prepare } from '../../run/index.ts';
import { planScore } from '../../run/several/score/index.ts';
import { loadCatalogue } from '../catalogue.ts';
import { withFittingNemeses } from './fitting.ts';

it('every run of the score injects at least one fault, except with the nemesis none', async () => {
  const catalogue = await loadCatalogue(registry);
  const plan = planScore({
    catalogue: withFittingNemeses(catalogue, registry),
    names: [],
    seeds: [1],
    withBugs: true,
    withReference: true,
  });
  const prepared = await Promise.all(plan.map(({ flags }) => prepare(resolveForTest({ catalogue, flags }), registry)));
  const withoutFault = plan.filter((_, at) => prepared[at]?.plan.faults.length === 0);
  expect(new Set(withoutFault.map(({ flags }) => flags['nemesis']))).toEqual(new Set(['none']));
  expect(plan.length).toBeGreaterThan(catalogue.bugs.length + catalogue.nemeses.length);
});
