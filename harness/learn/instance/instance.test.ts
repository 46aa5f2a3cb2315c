import { expect, it, vi } from 'vitest';
import type { RequestView } from '../../../core/contracts/links.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { plainShop } from '../../trials/live/test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge } from '../../trials/live/test-support/index.ts';
import { Instance } from './instance.ts';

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

it('disconnects a worker that is just between two blocking reads', async () => {
  const read = { edge: { from: 'worker-1', to: 'redis' } } as RequestView;
  const inFlight = vi.fn(() => [read]).mockReturnValueOnce([]);
  const breakConnections = vi.fn(() => () => undefined);
  await exploreSimulated(plainShop, {
    only: [lostCharge],
    system(simulated) {
      const plane = { ...simulated.plane, addRule: () => () => undefined, inFlight, breakConnections };
      void new Instance({ ...simulated, plane }).disconnectWorkers('redis');
      return simulated;
    },
  });
  expect(breakConnections).toHaveBeenCalled();
});
