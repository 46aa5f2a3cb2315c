/** The smallest real runs in which a broker still holds work. Its lease lasts a minute, and the horizon two seconds. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { copyOfExample } from './test-support/examples.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { runHarness } from './test-support/whole-run.ts';

describe.runIf(hasOwnNetworksAnd('psql', 'curl', 'redis-server'))(
  'a consumer of a Redis stream whose write is lost',
  () => {
    const versions = [
      ['sound', 0, { verdict: 'valid' }],
      ['acks-first', 1, { verdict: 'invalid', summary: expect.stringMatching(/missing in invoices/) }],
    ] as const;
    it.each(deep ? versions : versions.slice(0, 1))(
      'is judged only once the entry has come again: %s',
      async (version, code, effects) => {
        const run = await runHarness(
          path.join(copyOfExample('queues'), 'redis-streams'),
          `test --nemesis all --only lost-request*INSERT --skip lost-requests --target-option VERSION=${version} --horizon 2s --lanes 1 --seed 1 --json -- sh order.sh`,
        );
        expect([run.code, run.report().checkers['effects']]).toMatchObject([code, effects]);
      },
    );
  },
);
