/** Which copy of the system a trial gets. The simulated shop has no pauses, so a loss stands for one. */
import { describe, expect, it } from 'vitest';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { Halt } from '../../learn/index.ts';
import { entriesOf } from '../verdict/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, lostCharge, madeIn, type Simulation } from './test-support/index.ts';
import { sharedLessons, simulatedLoad } from './test-support/load.ts';

const kill = 'order: kill';

function loadWithSecondNode() {
  const usual = simulatedLoad({ groupSize: 1, seed: 1 });
  const plan: typeof usual.plan = (...given) =>
    usual.plan(...given).map((trial) => (trial.name === lostCharge ? { ...trial, secondNode: 'worker' } : trial));
  return { ...usual, plan };
}

/** The second copy is that of the control. */
async function run(control: NonNullable<Simulation['system']> = (system) => system) {
  let copies = 0;
  const found = await exploreSimulated(plainShop, {
    load: loadWithSecondNode(),
    only: [lostCharge, kill],
    system: (system, progress) => (++copies === 2 ? control(system, progress) : system),
  });
  return { ...found, copies, trial: found.trials.find(({ name }) => name === lostCharge) };
}

describe('a trial that needs a second node', () => {
  it('comes last, after a control, on a copy of its own', async () => {
    const { verdict, copies, log } = await run();
    const tried = entriesOf(log, 'tried').map(({ trial }) => trial);
    expect([verdict, copies, tried.indexOf(lostCharge)]).toEqual(['valid', 3, tried.length - 1]);
    expect(tried.length).toBeGreaterThan(1);
  });

  it.each([
    [300, 2],
    [25_000, 1],
  ])('is followed in a late lane by a plain copy only if that pays: starts of %i ms', async (startMs, made) => {
    const shop = { ...plainShop, startMs, horizonMs: 10_000 };
    const both = { lessons: sharedLessons(), only: [lostCharge, 'lost-request api>db INSERT orders'] };
    const first = await exploreSimulated(shop, { ...both, load: loadWithSecondNode() });
    const late = await exploreSimulated(shop, { ...both, load: loadWithSecondNode(), lane: { index: 5, of: 5 } });
    expect([madeIn(first).length, madeIn(late).length]).toEqual([2, made]);
    expect(madeIn(late)).toContain(lostCharge);
  });

  it("doesn't apply if two nodes leave other effects than one, and that harms no verdict", async () => {
    const found = await run((system) => ({
      ...system,
      visit: (...given) => system.visit(...given).then(() => system.visit(...given)),
    }));
    expect([found.verdict, found.trial?.why]).toEqual(['valid', expect.stringContaining('worker is a singleton')]);
    expect(madeIn(found)).not.toContain(lostCharge);
  });

  it.each([new InfrastructureError('deploy', 'worker-2 is not ready'), new Halt('db can no longer be read')])(
    'is a question if the control ends with %s',
    async (error) => {
      const { verdict, questions = [] } = await run((system) => {
        void system.close();
        throw error;
      });
      expect([verdict, questions.map(({ name }) => name)]).toEqual(['unknown', ['a second worker']]);
    },
  );
});
