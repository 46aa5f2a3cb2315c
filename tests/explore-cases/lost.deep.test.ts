/** Effects that are missing, although the customer saw success. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, type Flags, patient } from './support/project.ts';
import { diffsIn, expectFinding, expectVerdict, notesIn, trialsMade } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('the explorer', patient, () => {
  it('kills a service between its answer and its write, by default', async () => {
    const report = await explore('answer-before-write', { target: 'retrying.ts' });
    expectFinding(report, 'lost', /-orders /);
    const harmful = report.exploration.trials.filter(({ endings }) => endings.length > 0).map(({ name }) => name);
    expect(harmful).toContain('order: kill-before api>db INSERT orders');
  });

  it.each<[string, Flags]>([
    ['with ageing, which must not fire its trigger again', {}],
    ['without ageing', { more: ['--no-ageing'], failFast: true }],
  ])('finds a lost invoice %s', async (_, flags) => {
    expectFinding(await explore('ageing-fires-notify', flags), 'lost', /-invoices /);
  });

  it('waits for a poller whose period is just below the horizon, and finds its lost mail', async () => {
    const report = await explore('slow-poller', { target: 'mailing.ts', horizon: '6s', failFast: true });
    expectFinding(report, 'lost', /-mail\.example/);
  });

  it('does not take a job that stays `running` for the compensation of its lost mail', async () => {
    const only = ['lost-response api>db UPDATE jobs'];
    const report = await explore('lost-effect-is-only-review', { target: 'mailing.ts', only });
    expectFinding(report, 'lost', /-mail\.example/);
  });

  it('tells a loss from a repair after the horizon', async () => {
    const report = await explore('late-repair', { target: 'retrying.ts', horizon: '1s' });
    expectFinding(report, 'lost', /-orders /);
    expect(notesIn(report)).toContain('the system repaired order: lost-request api>db INSERT orders');
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('the debit of an order', patient, () => {
  it('is lost if its error is swallowed', async () => {
    expectFinding(await explore('lost-update-is-review', { horizon: '1s', failFast: true }), 'lost', /-wallets /);
  });

  it('is valid in one transaction with the order', async () => {
    expectVerdict(await explore('lost-update-is-review', { horizon: '1s', options: { FIX: 'on' } }), 'valid');
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('a deploy of a service without a handler for SIGTERM', patient, () => {
  const deploy = (INIT: string) => explore('deploy-pid-1', { options: { INIT }, only: ['deploy api>db'] });

  it('loses its late write with `init: true`', async () => {
    expectFinding(await deploy('true'), 'lost', /-orders /);
  });

  it('is valid without it, or has a note that the service would be PID 1', async () => {
    const report = await deploy('false');
    expect(trialsMade(report)).not.toEqual([]);
    if (report.verdict !== 'valid') expect(notesIn(report)).toContain('PID 1');
  });
});

describe.runIf(hasOwnNetworksAnd('redis-server'))('an entry that a script of Redis adds to a stream', patient, () => {
  it('is missed if the script is lost', async () => {
    const report = await explore('redis-unseen', { only: ['lua: lost-request api>cache EVAL*'] });
    expectVerdict(report, 'invalid', 'unknown');
    expect(diffsIn(report)).toContain('-cache/events');
  });
});
