import { expect, it } from 'vitest';
import { MISMATCH, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { DistinctCalls } from './formulate.ts';

it('calls share an action only if their outputs are equal, also if a text looks like another output', () => {
  const outputs = [UNKNOWN_OUTPUT, '?', MISMATCH, '!', null, 'null', 1, '1', '"1"', '"1', ['a'], '["a"]', '', '\n'];
  const distinct = new DistinctCalls();
  const actions = () => outputs.map((output) => distinct.numberOf({ f: 'get', key: 'k', input: null, output }));
  expect(actions()).toEqual([...outputs.keys()]);
  expect(actions()).toEqual([...outputs.keys()]);
});
