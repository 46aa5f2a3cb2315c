/** What comes late, or twice at once. The default plan must find each bug. */
import { describe, it } from 'vitest';
import { hasPythonVenv } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

const repaired = { options: { FIX: 'on' } };

describe.runIf(hasOwnNetworksAnd('psql'))('two webhooks in the wrong order', patient, () => {
  it('leave the older status, if the last one wins', async () => {
    expectFinding(await explore('cashier-1201', { failFast: true }), 'lost', /\+subscriptions .*status=incomplete/);
  });

  it('are valid if the newer one wins', async () => {
    expectVerdict(await explore('cashier-1201', repaired), 'valid');
  });
});

describe.runIf(hasOwnNetworksAnd('psql', 'curl') && hasPythonVenv())('the copy of a webhook', patient, () => {
  it('doubles a credit if it overlaps the first delivery', async () => {
    const report = await explore('treg-45', { target: 'target.ts', command: './journey.sh', failFast: true });
    expectFinding(report, 'doubled', /\+credits /);
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('a replica that lags', patient, () => {
  it('leaves an execution waiting, if its job gives up', async () => {
    expectFinding(await explore('remotisan-54', { failFast: true }), 'lost', /\+db\/executions .*status=waiting/);
  });

  it('raises no alarm if the job then asks the primary', async () => {
    // In some runs the turns of the replication link shift, and their trials are not reached.
    expectVerdict(await explore('remotisan-54', repaired), 'valid', 'unknown');
  });
});
