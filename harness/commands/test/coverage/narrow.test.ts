import { expect, it } from 'vitest';
import { isStep } from './entry.ts';
import { isChosen, narrowed, remarksOnPatterns } from './narrow.ts';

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

it.each([
  [{}, true],
  [{ only: ['kill'] }, true],
  [{ only: ['api>ledger'], shard: { index: 2, of: 2 } }, true],
  [{ only: ['lost-request'] }, false],
  [{ skip: ['kill'] }, false],
  [{ skip: ['api>ledger'] }, false],
  [{ isAll: false }, false],
  [{ nemeses: [{ name: 'kill', options: { role: 'worker' } }] }, false],
])('tells whether a plan with %j would have a kill that the harness cannot make: %s', (flags, wanted) => {
  const config = { isAll: true, nemeses: [{ name: 'kill', options: { role: '' } }], ...flags };
  expect(isChosen({ name: 'order: kill-caller api>ledger requests' }, 'kill-caller', config as never)).toBe(wanted);
});
