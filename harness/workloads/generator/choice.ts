/** Takes each operation from a random one of several generators: `mix(random, [reads, writes])`. */
import type { Random } from './random.ts';
import { done, type Generator, wrapNext } from './types.ts';

export interface Weighted {
  /** Relative to the other weights. A generator with weight 0 is never used. */
  readonly weight: number;
  readonly generator: Generator;
}

/** Takes each operation from a random generator, by weight, until all have ended. */
export function mix(random: Random, choices: readonly (Generator | Weighted)[]): Generator {
  const weighted = choices.map((choice) => ('generator' in choice ? choice : { weight: 1, generator: choice }));
  for (const { weight } of weighted) {
    if (!(weight >= 0 && weight < Number.POSITIVE_INFINITY)) {
      throw new RangeError(`mix: expected every weight to be a finite number of at least 0, got ${weight}`);
    }
  }
  return mixFrom(
    random,
    weighted.filter(({ weight }) => weight > 0),
    undefined,
  );
}

/**
 * `drawn`: the chosen generator. It stays chosen until it gives an operation. A new choice while it waits would favour
 * generators that never wait.
 */
function mixFrom(random: Random, choices: readonly Weighted[], drawn: number | undefined): Generator {
  return {
    op: (context) => {
      if (choices.length === 0) return done;
      const stream = drawn === undefined ? random.clone() : random;
      const index = drawn ?? drawByWeight(stream, choices);
      const result = (choices[index] as Weighted).generator.op(context);
      if (result.kind === 'done') return mixFrom(stream, choices.toSpliced(index, 1), undefined).op(context);
      return wrapNext(result, (next) => {
        const following = choices.with(index, { weight: (choices[index] as Weighted).weight, generator: next });
        return mixFrom(stream, following, result.kind === 'invoke' ? undefined : index);
      });
    },
    update: (context, event) =>
      mixFrom(
        random,
        choices.map(({ weight, generator }) => ({ weight, generator: generator.update(context, event) })),
        drawn,
      ),
  };
}

function drawByWeight(random: Random, choices: readonly Weighted[]): number {
  let point = random.float() * choices.reduce((sum, { weight }) => sum + weight, 0);
  for (const [index, { weight }] of choices.entries()) {
    point -= weight;
    if (point < 0) return index;
  }
  return choices.length - 1;
}
