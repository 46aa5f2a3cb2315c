import { expect, it } from 'vitest';
import { handlingOf } from './attached.ts';

it.each([
  [{}, false, false],
  [{ allowWrites: true }, false, true],
  [{ allowWrites: true }, true, false],
  [{ allowWrites: true, reset: 'true' }, true, true],
])('an attached system with %j and a check of all data: %s is aged: %s', (flags, hasCheckAll, ages) => {
  const prepared = { config: { attach: 'shop', ...flags }, workload: { journeys: [{ hasCheckAll }] } };
  expect(handlingOf(prepared as never).ages).toBe(ages);
});
