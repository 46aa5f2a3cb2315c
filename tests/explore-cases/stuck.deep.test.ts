/** Failures that harm the customers who come later. */
import { describe, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd())('an SMTP connection that is never made again', patient, () => {
  it('leaves later customers without their mail', async () => {
    const report = await explore('dead-mail-connection', { horizon: '1s' });
    expectFinding(report, 'stuck', /-mail\/mails /);
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('a connection that is not given back', patient, () => {
  it('empties its pool, if only a statement that prepares the session fails', async () => {
    expectFinding(await explore('cwms-530', { failFast: true }), 'stuck');
  });

  it.each(['10', '1'])('empties a pool of %s, if an ordinary read fails', async (POOL) => {
    const options = { LOOKUP: 'on', POOL };
    expectFinding(await explore('cwms-530', { options, only: ['SELECT offices'], failFast: true }), 'stuck');
  });

  it('is not suspected in the repaired service, even with a pool of 1', async () => {
    expectVerdict(await explore('cwms-530', { options: { FIX: 'on', LOOKUP: 'on', POOL: '1' } }), 'valid');
  });
});
