import { expect, it } from 'vitest';
import type { Change } from '../../logic/model/change.ts';
import { Noise } from './noise.ts';

const added = (key: string, text: string): Change =>
  ({ table: 'db/events', kind: 'rows', is: 'added', key, cells: new Map([['text', text]]) }) as unknown as Change;

it('leaves out the rows that a start adds, and no others of their table', () => {
  const noise = new Noise();
  noise.learn(added('1', 'started as 4711'), 'a start of api changes it', 'at a start');
  const harm = added('3', 'refund sent');
  expect(noise.without([added('2', 'started as 4712'), harm])).toEqual([harm]);
});
