import { describe, expect, it } from 'vitest';
import type { Visit } from '../../../../customers/source.ts';
import { plainShop } from '../../test-support/blueprints.ts';
import { exploreSimulated } from '../../test-support/index.ts';

describe.each<[string, (visit: Visit) => Partial<Visit>]>([
  ['fails', () => ({ mistake: 'two seats were sold' })],
  ['differs', ({ steps }) => ({ steps: steps.map((step) => ({ ...step, outcome: 'refused', status: 409 })) })],
])('a journey that %s without faults', (how, spoil) => {
  it.each([true, false])('is advised to use t.race only if its steps overlap: %s', async (hasOverlap) => {
    let visits = 0;
    const { verdict, doubts } = await exploreSimulated(plainShop, {
      system: (system) => ({
        ...system,
        async visit(...given) {
          const visit = await system.visit(...given);
          return { ...visit, ...(hasOverlap && { hasOverlap }), ...(++visits > 2 && spoil(visit)) };
        },
      }),
    });
    expect([verdict, doubts]).toEqual(['unknown', [expect.stringContaining(`order ${how} without faults`)]]);
    expect(doubts[0]?.includes('put them into t.race')).toBe(hasOverlap);
  });
});
