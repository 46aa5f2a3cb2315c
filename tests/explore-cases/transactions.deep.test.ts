/** Work that belongs to a transaction, but is done outside it. */
import { describe, expect, it } from 'vitest';
import { hasPythonVenv } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

const canRun = hasOwnNetworksAnd('psql', 'redis-server', 'curl') && hasPythonVenv();
const [target, command] = ['target.ts', './journey.sh'];

describe.runIf(canRun)('statements that Sequelize sends after a rollback', patient, () => {
  it('leave lines without their order', async () => {
    const report = await explore('sequelize-8978', { target, command, failFast: true });
    expectFinding(report, 'torn', /-orders /);
    expect(report.exploration.endings.flatMap(({ same }) => same)).toContainEqual(expect.stringMatching(/^lines /));
  });
});

describe.runIf(canRun)('a task of Celery that is published before the COMMIT', patient, () => {
  it('loses its mail', async () => {
    // Only the API's requests, because failures of the worker's lose the mail for other reasons.
    const report = await explore('post-office-518', { target, command, only: ['api>'], failFast: true });
    expectFinding(report, 'lost', /-mail\.example/);
  });

  it('raises no alarm if the mail is sent, and only its log row is missing', async () => {
    const only = ['lost-response worker>db UPDATE post_office_email'];
    expectVerdict(await explore('post-office-518', { target, command, only }), 'valid', 'unknown');
  });
});

describe.runIf(canRun)('an upload to S3', patient, () => {
  it('after the COMMIT leaves a row without its object', async () => {
    const report = await explore('decision-hub-338', { horizon: '4s', command, failFast: true });
    expectFinding(report, 'torn', /-s3\/packages /);
  });

  it('before the COMMIT raises no alarm', async () => {
    const report = await explore('decision-hub-338', { horizon: '4s', command, options: { FIX: 'on' } });
    expectVerdict(report, 'valid', 'unknown');
  });
});
