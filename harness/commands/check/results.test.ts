import { expect, it } from 'vitest';
import { parseHistory } from '../../../core/formats/index.ts';
import { readCheckOptions } from '../../cli/check/options.ts';
import { judgeHistory } from './model.ts';

it.each<[string, string, string, string]>([
  ['owner-mutex', '"op":"acquire","value":"a","result":true', '"op":"acquire","value":"b","result":false', 'unknown'],
  ['set', '"op":"add","value":1', '"op":"contains","value":1,"result":true', 'valid'],
  [
    'multi-register',
    '"op":"txn","value":[["w","x",1]]',
    '"op":"txn","value":[["r","x",null]],"result":[["r","x",1]]',
    'valid',
  ],
])('a result beside the argument counts for a %s', async (model, first, second, verdict) => {
  const reading = parseHistory(
    `{"client":0,${first},"call":1,"return":2}\n{"client":1,${second},"call":3,"return":4}\n`,
  );
  const { result } = await judgeHistory(
    { reading, partition: 'key', isRun: false },
    readCheckOptions({ model }).settings,
  );
  expect(result.verdict).toBe(verdict);
  expect(result.reason?.kind).not.toBe('invalid-history');
});
