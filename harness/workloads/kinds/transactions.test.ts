import { expect, it } from 'vitest';
import { createRandom } from '../generator/index.ts';
import {
  drawTransaction,
  startTransactions,
  type TransactionOperation,
  type TransactionShape,
} from './transactions.ts';

function draw(
  shape: TransactionShape,
  count: number,
  seed = 1,
): { readonly operations: TransactionOperation[]; readonly keys: readonly string[] } {
  let state = startTransactions(createRandom(seed, 'test'), shape);
  const operations: TransactionOperation[] = [];
  for (let at = 0; at < count; at++) {
    const drawn = drawTransaction(state);
    expect(drawTransaction(state)).toEqual(drawn);
    operations.push(...drawn.operations);
    state = drawn.next;
  }
  return {
    operations,
    keys: Array.from({ length: state.nextKey - 1 }, (_, at) => `k-${state.nextKey - 1 - at}${state.shape.keySuffix}`),
  };
}

it('repeats its transactions for the same seed, and for no other', () => {
  const shape = { model: 'rw-register' } as const;
  expect(draw(shape, 20)).toEqual(draw(shape, 20));
  expect(draw(shape, 20, 2)).not.toEqual(draw(shape, 20));
});

it('writes each value once, and replaces a key after its last write', () => {
  const { operations, keys } = draw({ model: 'list-append', activeKeys: 3, writesPerKey: 4, keySuffix: '-a' }, 200);
  const writes = operations.filter(([f]) => f === 'append');
  expect(new Set(writes.map(([, key, value]) => `${key} ${value}`)).size).toBe(writes.length);
  expect(Math.max(...writes.map(([, , value]) => value as number))).toBe(4);
  expect(new Set(operations.map(([, key]) => key)).size).toBeGreaterThan(20);
  expect(keys).toEqual(expect.arrayContaining([...new Set(operations.map(([, key]) => key))]));
});

it('uses popular keys more often', () => {
  const shape = { model: 'list-append', activeKeys: 4, writesPerKey: Number.POSITIVE_INFINITY } as const;
  const uses = (skew: number): number[] => {
    const { operations } = draw({ ...shape, skew }, 2_000);
    return ['k-1', 'k-2', 'k-3', 'k-4'].map((key) => operations.filter(([, used]) => used === key).length);
  };
  const [most = 0, , , least = 0] = uses(8);
  expect(most / least).toBeGreaterThan(5);
  expect(Math.max(...uses(1)) / Math.min(...uses(1))).toBeLessThan(1.3);
});
