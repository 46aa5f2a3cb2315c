import { describe, expect, test } from 'vitest';
import { createRandom, type Random } from './random.ts';

const draws = (random: Random, count = 8): number[] => Array.from({ length: count }, () => random.int(0, 1_000_000));

describe('a random stream', () => {
  test('repeats exactly for the same seed and name', () => {
    expect(draws(createRandom(7, 'a'))).toEqual(draws(createRandom(7, 'a')));
    // These exact numbers must not change: otherwise no recorded seed could be replayed.
    expect(draws(createRandom(7, 'a'), 4)).toEqual([987_740, 450_103, 28_958, 261_640]);
  });

  test('differs for another seed, another name, and another path with the same characters', () => {
    const streams = [
      createRandom(7, 'a'),
      createRandom(8, 'a'),
      createRandom(7, 'b'),
      createRandom(7, 'a').stream('b'),
      createRandom(7, 'a/b'),
      createRandom('7","a', 'b'),
    ];
    expect(new Set(streams.map((stream) => draws(stream).join())).size).toBe(streams.length);
  });

  test('does not depend on draws from other streams, not even from its parent', () => {
    const alone = draws(createRandom(7, 'arrivals').stream('orders'));
    const parent = createRandom(7, 'arrivals');
    draws(parent, 1000);
    draws(createRandom(7, 'nemesis'), 1000);
    expect(draws(parent.stream('orders'))).toEqual(alone);
  });

  test('is independent of its clone', () => {
    const random = createRandom(7, 'a');
    draws(random);
    const clone = random.clone();
    expect(draws(clone)).toEqual(draws(random));
    draws(clone);
    expect(draws(clone)).not.toEqual(draws(random));
  });

  test('has the documented distributions', () => {
    const random = createRandom(1, 'distributions');
    const mean = (draw: () => number): number => Array.from({ length: 20_000 }, draw).reduce((a, b) => a + b) / 20_000;
    expect(mean(() => random.float())).toBeCloseTo(0.5, 1);
    expect(mean(() => random.exponential(40)) / 40).toBeCloseTo(1, 1);
    expect(mean(() => (random.chance(0.2) ? 1 : 0))).toBeCloseTo(0.2, 1);
    const dice = new Map<number, number>();
    for (let n = 0; n < 6000; n++) {
      const face = random.int(1, 6);
      dice.set(face, (dice.get(face) ?? 0) + 1);
    }
    expect([...dice.keys()].sort()).toEqual([1, 2, 3, 4, 5, 6]);
    for (const count of dice.values()) expect(Math.abs(count - 1000)).toBeLessThan(150);
  });

  test('shuffles into any permutation with equal probability, and does not change the original', () => {
    const random = createRandom(1, 'shuffle');
    const original = ['a', 'b', 'c'];
    const seen = new Map<string, number>();
    for (let n = 0; n < 6000; n++) {
      const order = random.shuffle(original).join('');
      seen.set(order, (seen.get(order) ?? 0) + 1);
    }
    expect(original).toEqual(['a', 'b', 'c']);
    expect(seen.size).toBe(6);
    for (const count of seen.values()) expect(Math.abs(count - 1000)).toBeLessThan(150);
  });

  test('throws if it has to pick from an empty list', () => {
    expect(() => createRandom(1, 'pick').pick([])).toThrow('at least one');
  });
});
