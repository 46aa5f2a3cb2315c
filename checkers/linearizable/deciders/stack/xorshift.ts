/**
 * A xorshift generator, for random choices that are the same in every check of the same history. (Marsaglia, "Xorshift
 * RNGs", 2003.)
 */
export class Xorshift {
  #state: number;

  /** `seed`: any whole number except 0. */
  constructor(seed: number) {
    this.#state = seed;
  }

  /** From 0 up to, not including, 1. */
  #next(): number {
    this.#state ^= this.#state << 13;
    this.#state ^= this.#state >>> 17;
    this.#state ^= this.#state << 5;
    return (this.#state >>> 0) / 2 ** 32;
  }

  below(bound: number): number {
    return Math.floor(this.#next() * bound);
  }

  between(least: number, most: number): number {
    return least + this.#next() * (most - least);
  }

  /** `undefined` if there is none. */
  pick(numbers: readonly number[]): number | undefined {
    return numbers[this.below(numbers.length)];
  }

  happens(probability: number): boolean {
    return this.#next() < probability;
  }

  /** How much worse a change may make things. (Metropolis et al., 1953.) */
  allowance(temperature: number): number {
    return -temperature * Math.log(this.#next());
  }
}
