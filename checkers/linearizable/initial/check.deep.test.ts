import { expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { type Model, models } from '../../models/index.ts';
import { limits } from '../test-support/budgets.ts';
import type { Line } from '../test-support/write-history.ts';
import { checkFromInitialStates } from './index.ts';

const on = (key: string, f: string, input: unknown, output: unknown = null): Line[] => [
  { process: 0, type: 'invoke', f, value: input, key },
  { process: 0, type: 'ok', f, value: output, key },
];

it.each([
  ['register', 'read', 'write', 1],
  ['key-value', 'get', 'put', 'a'],
] as const)(
  'finds the initial value of a %s with more operations than a call can have arguments',
  async (model, reads, writes, value) => {
    const lines = [
      ...on('x', reads, null, value),
      ...on('x', reads, null, value),
      ...Array.from({ length: 200_000 }, () => on('x', writes, value)).flat(),
    ];
    const operations = lines.map((line, index) => ({ ...line, index, time: index })) as Operation[];
    const options = { model: models[model] as Model<unknown>, limits, initially: { any: true }, workers: 1 } as const;
    expect(await checkFromInitialStates(operations, options)).toMatchObject({ verdict: 'valid' });
  },
);
