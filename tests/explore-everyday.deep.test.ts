/** The failures of every working day, each against a service with the mistake that only it shows. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'everyday/target.ts');
const failures = ['deploy', 'deadlock', 'restart', 'close-idle'];

describe.runIf(hasOwnNetworksAnd('psql'))('a service', () => {
  it.each([
    ['finishes-at-stop', 'deploy', 'lost'],
    ['resumes-transaction', 'deadlock', 'lost'],
    ['one-connection', 'restart', 'stuck'],
    ['worker-connects-once', 'close-idle', 'stuck'],
  ])('that %s is invalid after %s', async (mistake, failure, kind) => {
    const options = { target, targetOption: `MISTAKE=${mistake}`, only: `order: ${failure} `, failFast: true };
    const { verdict, summary, endings } = await explored(options);
    expect([verdict, endings.find(({ isConfirmed }) => isConfirmed)?.kind], summary).toEqual(['invalid', kind]);
  });

  it('without these mistakes is valid after all of them', async () => {
    const { verdict, summary, trials } = await explored({ target, only: failures.map((name) => `order: ${name} `) });
    const made = trials.filter(({ status }) => status === 'made').map((trial) => trial.failures[0]?.failure);
    expect([verdict, new Set(made)], summary).toEqual(['valid', new Set(failures)]);
  });
});
