import { expect, it } from 'vitest';
import { crashedByFaultsIn } from './crashes.ts';
import type { Log } from './log.ts';

const crashed = (node: string, error: string, trial?: string) => ({
  ...{ is: 'crashed', node, trial },
  crash: { id: error, stack: error === '' ? [] : [error] },
});
const control = { is: 'checked', check: { is: 'crash control' } };
const twice = [crashed('worker', 'reset', 'a'), crashed('worker', 'reset', 'b')];

it.each([
  ['has come in two trials', [...twice, control], ['worker']],
  ['has also come in a group', [crashed('worker', 'reset'), ...twice, control], ['worker']],
  ['has had no control', twice, []],
  ['has come in one trial only', [crashed('worker', 'reset', 'a'), crashed('worker', 'reset'), control], []],
  ['has come beside another one', [...twice, crashed('worker', 'no memory', 'a'), control], []],
  ["has come beside another node's", [...twice, crashed('api', 'no memory', 'a'), control], ['worker']],
  ['has printed nothing', [crashed('worker', '', 'a'), crashed('worker', '', 'b'), control], []],
])('says whether faults are to blame for a crash that %s', (_, log, nodes) => {
  expect(crashedByFaultsIn(log as unknown as Log)).toEqual(nodes);
});
