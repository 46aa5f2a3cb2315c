import { expect, it } from 'vitest';
import { isStep } from './entry.ts';
import { narrowed, remarksOnPatterns } from './narrow.ts';

it('narrows a plan by names, and is not valid with an --only that matches nothing', () => {
  const steps = ['order: closed api>db INSERT orders', 'order: closed api>db INSERT orders #2'].map((name) => ({
    name,
    nemesis: 'lost-response',
    seam: '',
    options: {},
  }));
  expect(narrowed(steps, { only: ['order: closed api>db INSERT orders'] }).map(isStep)).toEqual([true, false]);
  expect(narrowed(steps, { skip: ['lost-response'] }).map(isStep)).toEqual([false, false]);
  expect(remarksOnPatterns(steps, { only: ['orders', 'odrers'] })).toMatchObject([{ preventsValid: true }]);
});
