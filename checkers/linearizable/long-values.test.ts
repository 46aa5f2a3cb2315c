import { expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { type Model, type ModelName, models } from '../models/index.ts';
import { checkLinearizable } from './index.ts';
import { limits } from './test-support/budgets.ts';
import { sequential } from './test-support/write-history.ts';

const long = 'x'.repeat(10_000);
const other = 'y'.repeat(10_000);

it.each<[string, ModelName, readonly Operation[]]>([
  ['a function', 'register', sequential([long, null])],
  ['a key', 'register', sequential(['read', null, 1]).map((one) => ({ ...one, key: long }))],
  ['two keys', 'register', sequential(['read', null, 1]).map((one, at) => ({ ...one, key: at === 0 ? long : other }))],
  ['an answer with two meanings', 'register', sequential(['write', long, other], ['read', null, other])],
  ['the pair of a cas', 'cas-register', sequential(['cas', [long, other]])],
  ['a malformed argument', 'counter', sequential(['add', long])],
  ['a malformed result', 'set', sequential(['read', null, long])],
])('a summary shortens %s', (_, model, operations) => {
  const { summary } = checkLinearizable(operations, {
    model: models[model] as Model<unknown>,
    limits,
  });
  expect(summary).toContain('characters)');
  expect(summary.length).toBeLessThan(600);
});
