/** A service that is only slow, and one that only seems to live. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { expectVerdict } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('a service', patient, () => {
  it('has died if it crashes under a file watcher, although no process has ended', async () => {
    const report = await explore('file-watcher', { only: ['close-idle'] });
    expectVerdict(report, 'unknown');
    expect(report.exploration.endings).toMatchObject([{ kind: 'died' }]);
  });

  it('gets its trials if it is slow to start and to answer', async () => {
    expectVerdict(await explore('slow-service', { only: ['lost-response client'] }), 'valid');
  });
});
