/** The failures of every working day, beyond those of `explore-endings.test.ts`. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'everyday/target.ts');
const failures = ['deploy', 'deadlock', 'restart', 'close-idle'];

describe.runIf(hasOwnNetworksAnd('psql'))('a service', () => {
  it('whose worker connects only once is stuck after close-idle', async () => {
    const options = {
      target,
      targetOption: 'MISTAKE=worker-connects-once',
      only: 'order: close-idle ',
      failFast: true,
    };
    const { verdict, summary, endings } = await explored(options);
    expect([verdict, endings.find(({ isConfirmed }) => isConfirmed)?.kind], summary).toEqual(['invalid', 'stuck']);
  });

  it('without mistakes is valid after all of them', async () => {
    const { verdict, summary, trials } = await explored({ target, only: failures.map((name) => `order: ${name} `) });
    const made = trials.filter(({ status }) => status === 'made').map((trial) => trial.failures[0]?.failure);
    expect([verdict, new Set(made)], summary).toEqual(['valid', new Set(failures)]);
  });
});
