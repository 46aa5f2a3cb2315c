import { describe, expect, it } from 'vitest';
import { history } from '../../../reports/test-support/history.ts';
import { type Model, models } from '../../models/index.ts';
import { checkLinearizable, type LinearizabilityOptions } from '../index.ts';
import { limits } from '../test-support/budgets.ts';
import { allowedResults } from './allowed-results.ts';

function allowed<S>(
  text: string,
  model: Model<S>,
  more: Partial<LinearizabilityOptions<S>> = {},
): readonly unknown[] | undefined {
  const operations = history(text);
  const options = { model, limits, ...more };
  const result = checkLinearizable(operations, options);
  expect(result.verdict).toBe('invalid');
  return allowedResults(operations, options, result);
}

const twoWrites = `
  10 0 invoke write 1
  20 0 ok     write 1
  30 1 invoke write 2
  40 1 ok     write 2
`;

describe('the list of results that would have been possible instead of an impossible one', () => {
  it('has the last written value when no other operation is open', () => {
    expect(allowed(`${twoWrites}\n50 2 invoke read null\n60 2 ok read 1`, models.register)).toEqual([2]);
  });

  it('also has the values of writes that are still open, in ascending order', () => {
    const open = '41 3 invoke write 9\n42 4 invoke write 5\n43 4 info write 5';
    expect(allowed(`${twoWrites}${open}\n50 2 invoke read null\n60 2 ok read 1`, models.register)).toEqual([2, 5, 9]);
  });

  it('omits the value of a failed write, even if the write failed only later', () => {
    expect(
      allowed(
        `${twoWrites}\n41 3 invoke write 9\n50 2 invoke read null\n60 2 ok read 1\n70 3 fail write 9`,
        models.register,
      ),
    ).toEqual([2]);
  });

  it('has the value of a write that began exactly when the impossible operation completed, but not of a later write', () => {
    const ending = (at: number): string =>
      `${twoWrites}\n50 2 invoke read null\n60 2 ok read 1\n${at} 3 invoke write 9`;
    expect(allowed(ending(60), models.register)).toEqual([2, 9]);
    expect(allowed(ending(61), models.register)).toEqual([2]);
  });

  it('has the value that the register must have held when a cas with another expected value succeeded', () => {
    expect(allowed(`${twoWrites}\n50 2 invoke cas [1,7]\n60 2 ok cas [1,7]`, models['cas-register'])).toEqual([2]);
  });

  it('has the initial value when nothing was written', () => {
    expect(allowed('50 2 invoke read null\n60 2 ok read 1', models.register, { initial: 4 })).toEqual([4]);
  });

  it('has only the oldest value of a FIFO queue', () => {
    const queue =
      '10 0 invoke enqueue 1\n20 0 ok enqueue 1\n30 0 invoke enqueue 2\n40 0 ok enqueue 2\n50 0 invoke dequeue null\n60 0 ok dequeue 2';
    expect(allowed(queue, models['fifo-queue'])).toEqual([1]);
  });

  it('is absent if operations append to values, if a read of null may have observed nothing, or if there are too many values', () => {
    const grown = '10 0 invoke append "a"\n20 0 ok append "a"\n30 0 invoke get null\n40 0 ok get "b"';
    expect(allowed(grown, models['key-value'])).toBeUndefined();
    expect(
      allowed(`${twoWrites}\n50 2 invoke read null\n60 2 ok read 1`, models.register, { nilReads: 'any' }),
    ).toBeUndefined();
    const many = Array.from(
      { length: 30 },
      (_, at) => `${10 * at} 0 invoke write ${at}\n${10 * at + 5} 0 ok write ${at}`,
    ).join('\n');
    expect(allowed(`${many}\n900 2 invoke read null\n960 2 ok read 1`, models.register)).toBeUndefined();
  });

  it('is absent when the check exceeds its time limit', () => {
    const operations = history(`${twoWrites}\n50 2 invoke read null\n60 2 ok read 1`);
    const options = { model: models.register, limits };
    const result = checkLinearizable(operations, options);
    expect(allowedResults(operations, { ...options, limits: { ...limits, timeMs: 0 } }, result)).toBeUndefined();
  });
});
