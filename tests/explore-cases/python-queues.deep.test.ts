/** Job queues of Python that can lose a job, in the versions that do. */
import { describe, expect, it } from 'vitest';
import { hasPythonVenv } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { diffsIn, expectFinding, expectVerdict, kindsIn } from './support/verdicts.ts';

const canRun = hasOwnNetworksAnd('psql', 'redis-server', 'curl') && hasPythonVenv();
const command = './journey.sh';

describe.runIf(canRun)('RQ', patient, () => {
  it('orphans a job if the response to its BLMOVE is lost', async () => {
    const report = await explore('rq-2236', { horizon: '5s', only: ['worker>redis BLMOVE'], failFast: true, command });
    expectVerdict(report, 'invalid', 'unknown');
    expect(diffsIn(report)).toContain('-receipts ');
  });
});

describe.runIf(canRun)('SAQ', patient, () => {
  it('loses a job after one kill in the job, and another in the sweep', async () => {
    // Only pairs that begin with that kill: a long failure of the database uses up the retries, which is another loss.
    const only = ['kill-caller worker>redis SET saq:job'];
    const more = ['--budget', '8m', '--skip', ' MULTI'];
    expectFinding(await explore('saq', { horizon: '10s', only, more, failFast: true, command }), 'lost', /-receipts /);
  });
});

describe.runIf(canRun)('Procrastinate', patient, () => {
  it('leaves a job `doing`, and its table of events is not called doubled', async () => {
    const report = await explore('procrastinate-geolens-624', { horizon: '6s', command });
    expectVerdict(report, 'invalid', 'unknown');
    expect(diffsIn(report)).toMatch(/\+procrastinate_jobs .*status=doing/);
    expect(diffsIn(report)).not.toContain('+procrastinate_events');
    expect(kindsIn(report)).not.toContain('doubled');
  });

  it('raises no alarm by a correct retry', async () => {
    const only = ['lost-response worker>db INSERT receipts'];
    expectVerdict(await explore('procrastinate-geolens-624', { horizon: '6s', only, command }), 'valid', 'unknown');
  });
});
