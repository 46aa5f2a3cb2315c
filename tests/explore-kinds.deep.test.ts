/** On real stores: one number for two customers, a lost edit, and a replica of Redis that lags. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const options = {
  target: path.join(import.meta.dirname, 'kinds/target.ts'),
  only: ['of two customers', ' and POST', ': lag '],
};

describe.runIf(hasOwnNetworksAnd('redis-server', 'psql'))('three mistakes that no single failure shows', () => {
  it('are found', async () => {
    const { endings } = await explored(options);
    const found = endings.map(({ journey, kind, isConfirmed }) => `${journey} ${kind} ${isConfirmed}`);
    expect(new Set(found), endings.map(({ summary }) => summary).join('\n')).toEqual(
      new Set(['invoice doubled true', 'edit lost update true', 'run lost true']),
    );
  });

  it('are tried, and valid, once they are repaired', async () => {
    const { verdict, summary, trials } = await explored({ ...options, targetOption: 'FIX=on' });
    const tried = new Set(trials.flatMap(({ journey, status }) => (status === 'made' ? journey : [])));
    expect([verdict, tried], summary).toEqual(['valid', new Set(['invoice', 'edit', 'run'])]);
  });
});
