/** Races on MariaDB, MongoDB and RabbitMQ. The last seat and the till are seeded, so their races need restoring. */
import { describe, expect, it } from 'vitest';
import { verdictOfEnding } from '../core/evidence/exploration.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = new URL('races/shop/target.ts', import.meta.url);

describe.runIf(hasOwnNetworksAnd('mariadb', 'mongod', 'rabbitmq-server'))('the races of a small shop', () => {
  it('are all found', { timeout: 900_000 }, async () => {
    const { summary, endings } = await explored({ target, only: 'race' });
    const broken = endings.filter((ending) => verdictOfEnding(ending) === 'invalid');
    expect(new Set(broken.map(({ trial, kind }) => `${trial.split(' ', 2).join(' ')}, ${kind}`)), summary).toEqual(
      new Set([
        'signup: race, two winners',
        'seat: race, two winners',
        'deposit: race, lost update',
        'oncall: race, two winners',
        'tip: race, lost update',
        'ship: race-delivery, doubled',
      ]),
    );
  });

  it('are valid when they are repaired, and each was tried', { timeout: 900_000 }, async () => {
    const { verdict, summary, trials } = await explored({ target, only: 'race', targetOption: 'REPAIRED=yes' });
    const tried = trials.flatMap(({ status, name }) => (status === 'made' ? name.split(' ', 2).join(' ') : []));
    const due = ['signup: race', 'seat: race', 'deposit: race', 'oncall: race', 'tip: race', 'ship: race-delivery'];
    expect([verdict, tried], summary).toEqual(['valid', expect.arrayContaining(due)]);
  });
});
