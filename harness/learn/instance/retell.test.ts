import { expect, it } from 'vitest';
import { reteller } from './retell.ts';

it('marks no poll of a story as hit because it has waited for its turn', () => {
  const retell = reteller({ includes: () => true, isUsual: () => true } as never, (node) => node);
  const poll = { protocol: 'postgres', name: 'SELECT outbox', transaction: '1' };
  const faultsOf = (...faults: string[]) => retell({ ...poll, faults } as never)?.faults;
  expect([faultsOf('in-turn'), faultsOf('in-turn', 'request-dropped')]).toEqual([[], ['request-dropped']]);
});
