import { expect, it } from 'vitest';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { plainShop } from '../../../explore/live/test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge } from '../../../explore/live/test-support/index.ts';

/** After each fault, the worker's port is closed for so long, while no process ends. */
const exploreClosedFor = (closedMs: number): Promise<Explored> =>
  exploreSimulated(plainShop, {
    only: [lostCharge],
    system(simulated) {
      let opensAtMs = 0;
      return {
        ...simulated,
        arm(...given) {
          opensAtMs = msOf(simulated.clock.now()) + closedMs;
          return simulated.arm(...given);
        },
        closedNodes: async () => (msOf(simulated.clock.now()) < opensAtMs ? ['worker-1'] : []),
      };
    },
  });

it('takes a service for dead that stops listening, although its process lives', async () => {
  const { verdict, endings } = await exploreClosedFor(Number.POSITIVE_INFINITY);
  expect(verdict).not.toBe('valid');
  expect(endings[0]).toMatchObject({ kind: 'died', summary: expect.stringContaining('worker stops listening') });
});

it('waits for one that its supervisor starts again', async () =>
  expect((await exploreClosedFor(8000)).verdict).toBe('valid'));
