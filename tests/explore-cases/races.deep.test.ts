/** Bugs that need no failure, only two actors at once. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { diffsIn, expectFinding, expectVerdict, questionsIn } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd('psql', 'redis-server'))('a key that is deleted before the COMMIT', patient, () => {
  it('is found stale by the default plan', async () => {
    expectFinding(await explore('kasket-27', { failFast: true }), 'stale', /ticket:/);
  });

  it('is found stale by `t.race`, although both actors share one connection to Redis', async () => {
    const report = await explore('kasket-27', { target: 'race.ts', failFast: true });
    expectFinding(report, 'stale', /ticket:/);
    expect(report.exploration.trials.filter(({ status }) => status === 'not reached')).toEqual([]);
  });

  it('is valid if the reader locks the row', async () => {
    expectVerdict(await explore('kasket-27', { options: { FIX: 'on' } }), 'valid');
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('two replicas with the same timer', patient, () => {
  // The other trials find at most a repeated mail to review, as they do in the repaired service.
  const only = ['race'];

  it('send the same mail', async () => {
    expectFinding(await explore('node-cron-93', { only, failFast: true }), 'doubled', /\+smtp\.example\/mails /);
  });

  it('raise a question if each mail comes twice also without a fault', async () => {
    const options = { MODE: 'window' };
    const report = await explore('node-cron-93', { options, only: ['lost-response client'], failFast: true });
    expectVerdict(report, 'invalid', 'unknown');
    expect(questionsIn(report)).toContain('smtp.example/mails twice');
  });

  it('are valid if they lock their rows', async () => {
    expectVerdict(await explore('node-cron-93', { only, options: { FIX: 'on' } }), 'valid');
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('the restore between two schedules', patient, () => {
  it.each(['sequence', 'table'])('hides no missing refund, if idempotency keys come from a %s', async (MODE) => {
    const report = await explore('restore-replays-key', { options: { MODE } });
    expectVerdict(report, 'invalid', 'unknown');
    expect(diffsIn(report)).toContain('-pay.example/refunds');
  });
});
