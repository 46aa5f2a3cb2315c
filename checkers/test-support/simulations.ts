import * as fc from 'fast-check';
import type { Delivery, LeaderCall, Simulation } from './simulated-replicas.ts';

/**
 * Only a few different delays. So events often happen at the same time, and requests often arrive long after later
 * ones.
 */
const delay = fc.constantFrom(0, 1, 2, 5, 20, 60);
const delivery: fc.Arbitrary<Delivery> = fc.record({
  fate: fc.constantFrom('answered', 'answered', 'answered', 'answer-lost', 'never-sent'),
  handOverDelay: delay,
  decisionDelay: delay,
  answerDelay: delay,
  durableEarly: fc.boolean(),
});
/** Calls of three leaders, and restarts, for `simulate`. */
export const simulation = (unfenced: ReadonlySet<number>): fc.Arbitrary<Simulation> =>
  fc.constantFrom([3, 2], [3, 1], [3, 3], [5, 3], [5, 2]).chain(([replicas = 3, readQuorum = 2]) =>
    fc.record({
      replicas: fc.constant(replicas),
      readQuorum: fc.constant(readQuorum),
      unfenced: fc.constant(unfenced),
      calls: fc.array(
        fc.record<LeaderCall>({
          kind: fc.constantFrom('replica-write', 'replica-write', 'replica-fence'),
          at: fc.integer({ min: 0, max: 100 }),
          token: fc.integer({ min: 1, max: 3 }),
          key: fc.constantFrom('order/a', 'order/b'),
          deliveries: fc.array(delivery, { minLength: replicas, maxLength: replicas }),
        }),
        { maxLength: 14 },
      ),
      restarts: fc.array(
        fc.record({ replica: fc.integer({ min: 0, max: replicas - 1 }), at: fc.integer({ min: 0, max: 150 }) }),
        {
          maxLength: 3,
        },
      ),
    }),
  );
