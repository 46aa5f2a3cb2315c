import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { simulate } from '../test-support/simulated-replicas.ts';
import { simulation } from '../test-support/simulations.ts';
import { checkFencing } from './index.ts';
import { neededTraffic } from './needed-traffic.ts';

it('leaves out prepare requests, and the checker says the same as with all of them', async () => {
  let leftOut = 0;
  let violations = 0;
  await fc.assert(
    fc.property(fc.constantFrom(new Set<number>(), new Set([0])).chain(simulation), (run) => {
      const simulated = simulate(run);
      // Both make a replica store a token, and write nothing.
      const traffic = simulated.traffic.map((record) =>
        record.kind === 'replica-fence' ? { ...record, kind: 'replica-prepare' } : record,
      );
      const needed = traffic.filter(neededTraffic());
      const result = checkFencing({ ...simulated, traffic });
      expect(checkFencing({ ...simulated, traffic: needed })).toEqual(result);
      leftOut += traffic.length - needed.length;
      violations += result.verdict === 'invalid' ? 1 : 0;
    }),
    { numRuns: 1000 },
  );
  expect(leftOut).toBeGreaterThan(100);
  expect(violations).toBeGreaterThan(20);
});
