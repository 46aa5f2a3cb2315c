import { expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/model/change.ts';
import { Noise } from './noise.ts';

const added = (key: string, text: string): Change =>
  ({ table: 'db/events', kind: 'rows', is: 'added', key, cells: new Map([['text', text]]) }) as unknown as Change;

it('leaves out the rows that a start adds, and no others of their table', () => {
  const noise = new Noise();
  noise.learn(added('1', 'started as 4711'), 'a start of api changes it', 'at a start');
  const harm = added('3', 'refund sent');
  expect(noise.without([added('2', 'started as 4712'), harm])).toEqual([harm]);
});

it('takes only the same key of a cache with the same value for a refill', () => {
  const set = (key: string, value: string, kind = 'cache') =>
    ({ table: 'redis/*', kind, is: 'added', key, cells: new Map([['value', value]]) }) as never;
  const noise = new Noise();
  noise.learnCached([set('prices', '1'), set('total', '1', 'rows')]);
  const later = [set('prices', '1'), set('prices', '2'), set('lock', '1'), set('total', '1', 'rows')];
  expect(later.map((change) => noise.isRefill(change))).toEqual([true, false, false, false]);
});
