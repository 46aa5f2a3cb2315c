import { expect, it } from 'vitest';
import { nemesisFrom } from './define.ts';
import { allHold, createWorld } from './test-support/index.ts';

const about = { name: 'failover', description: 'Cuts a replica off.', provenBy: 'the cut' };

it('a fault of your own cuts nodes off at the proxies until it ends, and proves it', async () => {
  const world = createWorld();
  world.every(100, () => {
    for (const to of ['replica-1', 'replica-2']) void world.call({ from: 'order-1', to });
  });
  let reached: readonly string[] = [];
  const record = await world.inject(
    nemesisFrom({
      ...about,
      inject: async ({ cutOff, wait }) => {
        await cutOff('replica-1');
        await wait(1000);
        reached = world.records.map(({ to }) => to);
      },
    }),
  );
  expect(new Set(reached)).toEqual(new Set(['replica-2']));
  expect({ targets: record.targets, proven: allHold(record) }).toEqual({ targets: ['replica-1'], proven: true });
});

it.each([0, 5])(
  'with packet filters, it heals the cut after an error too, and %i dropped packets decide the proof',
  async (dropped) => {
    const world = createWorld();
    const steps: string[] = [];
    const heal = () => Promise.resolve(void steps.push('cut healed'));
    Object.assign(world.context.driver, {
      network: { cut: () => Promise.resolve({ heal, droppedPackets: () => Promise.resolve(dropped) }) },
    });
    const { proofs } = await world.inject(
      nemesisFrom({
        ...about,
        inject: async (context) => {
          context.heal(() => steps.push('own'));
          await context.cutOff('replica');
          throw new Error('the promotion failed');
        },
      }),
    );
    expect(steps).toEqual(['cut healed', 'own']);
    expect(proofs.map(({ holds }) => holds)).toEqual([false, dropped > 0]);
  },
);
