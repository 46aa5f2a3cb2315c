/**
 * Random numbers from a seed. One seed determines a whole run. Each component has its own stream, named after its
 * purpose. So a new component, or one that draws more numbers, does not change the numbers of the others.
 *
 *     const random = createRandom(42, 'workload/orders');
 *     random.int(1, 6);
 */
import { createHash } from 'node:crypto';
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64';
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus';

export type Seed = number | string;

/** A random stream. Each draw changes it. Pure code draws from a `clone`. */
export interface Random {
  /** Uniform integer, both bounds included. */
  int(min: number, max: number): number;
  /** Uniform in [0, 1). */
  float(): number;
  /** `true` with the given probability. */
  chance(probability: number): boolean;
  /** One of the items, all equally likely. Throws if the list is empty. */
  pick<T>(items: readonly T[]): T;
  /** A new array with the items in random order. */
  shuffle<T>(items: readonly T[]): T[];
  /** Exponentially distributed with the given mean: the gaps of a Poisson process. */
  exponential(mean: number): number;
  /** A new stream. It depends on the seed and name of this stream, but not on how many numbers were drawn from it. */
  stream(name: string): Random;
  /** A copy at the same position. The copy and the original are independent from then on. */
  clone(): Random;
}

/** The stream `streamName` of `seed`. The name is free text, by convention with slashes between levels. */
export function createRandom(seed: Seed, streamName: string): Random {
  return streamOf([String(seed), streamName]);
}

type Engine = ReturnType<typeof xoroshiro128plusFromState>;

/**
 * Derives the whole state of the engine from the seed and the names with SHA-256. With a 32-bit seed instead,
 * neighbouring seeds would give correlated streams, and two names could give the same stream. JSON encodes the path, so
 * that different paths are different texts.
 */
function streamOf(path: readonly string[]): Random {
  const digest = createHash('sha256').update(JSON.stringify(path)).digest();
  // The all-zero state would not work, but its probability is 2^-128.
  const state = [0, 4, 8, 12].map((offset) => digest.readInt32LE(offset));
  return new Stream(path, xoroshiro128plusFromState(state));
}

/** A class and not closures, because it is cheaper to clone. Generators clone their stream for every operation. */
class Stream implements Random {
  readonly #path: readonly string[];
  readonly #engine: Engine;

  constructor(path: readonly string[], engine: Engine) {
    this.#path = path;
    this.#engine = engine;
  }

  int(min: number, max: number): number {
    return uniformInt(this.#engine, min, max);
  }

  float(): number {
    return uniformFloat64(this.#engine);
  }

  chance(probability: number): boolean {
    return this.float() < probability;
  }

  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new RangeError('pick: expected at least one item to pick from, got an empty array');
    return items[this.int(0, items.length - 1)] as T;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let last = shuffled.length - 1; last > 0; last--) {
      const other = this.int(0, last);
      [shuffled[last], shuffled[other]] = [shuffled[other] as T, shuffled[last] as T];
    }
    return shuffled;
  }

  exponential(mean: number): number {
    // 1 − U is in (0, 1], so the logarithm is finite.
    return -Math.log(1 - this.float()) * mean;
  }

  stream(name: string): Random {
    return streamOf([...this.#path, name]);
  }

  clone(): Random {
    return new Stream(this.#path, this.#engine.clone() as Engine);
  }
}
