import { expect, it } from 'vitest';
import { pooledBytes, pooledInts } from './pooled.ts';

it('gives arrays of zeros that share no entry', () => {
  const lengths = Array.from({ length: 600 }, (_, at) => (at * at) % 2_500);
  const arrays = lengths.map((length, at) => {
    const array = at % 2 === 0 ? pooledInts(length) : pooledBytes(length);
    expect([array.length, array.some((entry) => entry !== 0)]).toEqual([length, false]);
    return array.fill(1 + (at % 200));
  });
  expect(arrays.filter((array, at) => array.some((entry) => entry !== 1 + (at % 200)))).toEqual([]);
});
