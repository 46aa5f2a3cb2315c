/** One small real exploration on PostgreSQL for each way in which an exploration can end. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'everyday/target.ts');

describe.runIf(hasOwnNetworksAnd('psql'))('a service on PostgreSQL', () => {
  if (deep)
    it('is valid if it survives lost responses, a deadlock, a kill and a deploy', async () => {
      const failures = ['lost-response', 'deadlock', 'kill-caller', 'deploy'];
      const only = failures.map((name) => `order: ${name} ${name === 'deploy' ? 'worker' : 'api'}>`);
      const { verdict, summary, trials, journeys } = await explored({ target, only });
      const made = trials.filter(({ status }) => status === 'made').map((trial) => trial.failures[0]?.failure);
      expect([verdict, new Set(made)], summary).toEqual(['valid', new Set(failures)]);
      expect(journeys[0]?.effects).toEqual([
        'lines order_id=$order',
        'mail.example/send to=$order',
        'orders id=$order is_mailed=true',
        'stock changed left_over=-1',
      ]);
    });

  it.each([
    ['resumes-transaction', 'deadlock api>', 'lost'],
    ...(deep
      ? [
          ['repeats-last-statement', 'deadlock api>', 'torn'],
          ['one-connection', 'restart ', 'stuck'],
          ['finishes-at-stop', 'deploy worker>', 'lost'],
        ]
      : []),
  ])('that %s is invalid after %s', async (mistake, failure, kind) => {
    const options = { target, targetOption: `MISTAKE=${mistake}`, only: `order: ${failure}`, failFast: true };
    const { verdict, summary, endings } = await explored(options);
    expect([verdict, endings.find(({ isConfirmed }) => isConfirmed)?.kind], summary).toEqual(['invalid', kind]);
  });

  it('sells its last seat twice in a race, for which the stores are restored', async () => {
    const { verdict, summary, endings, notices } = await explored({
      target,
      use: path.join(import.meta.dirname, 'everyday/last-seat.ts'),
      targetOption: 'MISTAKE=checks-then-books',
      only: 'last-seat: race',
      failFast: true,
    });
    expect([verdict, endings[0]?.kind], summary).toEqual(['invalid', 'two winners']);
    expect(notices).toContain('after each run of a race, the data of db were restored');
  });
});
