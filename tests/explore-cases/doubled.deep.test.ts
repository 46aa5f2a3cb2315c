/** Effects that are there twice, in places where the explorer could overlook them. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { diffsIn, expectFinding, expectVerdict, kindsIn, questionsIn } from './support/verdicts.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('in PostgreSQL', patient, () => {
  it('a function whose name begins with json_ is a write, and no ping of a pool', async () => {
    expectFinding(await explore('function-named-json'), 'doubled', /\+orders /);
  });

  it.each([
    ['a numeric', 'plain'],
    ['a domain over numeric', 'domain'],
    ['of the type money', 'money'],
    ['in a table without a primary key', 'nokey'],
  ])('a second debit is found if the balance is %s', async (_, table) => {
    const report = await explore('counter-as-text-pg', { options: { MODE: table }, failFast: true });
    expectFinding(report, 'doubled', new RegExp(`${table} .*balance`));
  });

  it.each(['start', 'first-use'])('a second payment is found in a database that is made at the %s', async (MODE) => {
    const only = ['lost-response api>db INSERT payments'];
    expectFinding(await explore('database-made-later', { options: { MODE }, only }), 'doubled', /acme.payments/);
  });

  it('a gap in a sequence is not a doubled step', async () => {
    const report = await explore('sequence-gap', { only: ['lost-response api>db'] });
    expectVerdict(report, 'valid', 'unknown');
    expect(kindsIn(report)).not.toContain('doubled');
  });

  it('a total that a retry moves twice is doubled, also beside such a gap', async () => {
    const only = ['lost-response api>db UPDATE totals'];
    const report = await explore('sequence-gap', { options: { MODE: 'total' }, only, failFast: true });
    expectFinding(report, 'doubled', /totals /);
  });
});

describe.runIf(hasOwnNetworksAnd('redis-server'))('in Redis', patient, () => {
  it('the scores of a sorted set are compared', async () => {
    const report = await explore('redis-unseen', { only: ['score: lost-response api>cache ZINCRBY*'] });
    expectVerdict(report, 'invalid', 'unknown');
    expect(diffsIn(report)).toContain('+cache/leaderboard');
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('a worker without a port that takes a minute to start', patient, () => {
  it('is waited for or named, so its doubled mail is never valid', async () => {
    const report = await explore('slow-worker-counts-as-ready', { target: 'mailing.ts', failFast: true });
    expect(report.exitCode).toBeOneOf([1, 2]);
    if (report.verdict === 'invalid') expectFinding(report, 'doubled', /\+mail\.example/);
    else expect([...questionsIn(report), ...report.exploration.doubts].join('\n')).toContain('worker');
  });
});
