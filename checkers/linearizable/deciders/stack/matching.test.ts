import { expect, it } from 'vitest';
import { cases } from '../../../../tests/test-support/cases.ts';
import { expectOften } from '../../test-support/often.ts';
import { randomFrom } from '../../test-support/random-history.ts';
import { Matching } from './matching.ts';

/** Every way to give each seeker a partner of its own. */
function allMatchings(candidates: readonly number[][], taken: readonly number[] = []): (readonly number[])[] {
  const next = candidates[taken.length];
  if (next === undefined) return [taken];
  return next.flatMap((partner) => (taken.includes(partner) ? [] : allMatchings(candidates, [...taken, partner])));
}

it('keeps exactly the pairs with which all other seekers can have a partner too', () => {
  let forgotten = 0;
  const seeds = cases(2_000);
  for (const seed of seeds) {
    const random = randomFrom(seed);
    const partners = Array.from({ length: 1 + random.below(6) }, (_, partner) => partner);
    const candidates = Array.from({ length: random.below(6) }, () => partners.filter(() => random.below(5) < 2));
    const matching = new Matching(
      candidates.map((some) => Int32Array.from(some)),
      partners.length,
    );
    const all = allMatchings(candidates);
    const isFound = candidates.every((_, seeker) =>
      matching.find(seeker, { allows: () => true, isSeeking: () => true }),
    );
    expect(isFound, `seed ${seed}`).toBe(all.length > 0);
    if (!isFound) continue;
    forgotten += matching.keepOnlyExchangeable();
    const possible = candidates.map((some, seeker) =>
      some.filter((partner) => all.some((one) => one[seeker] === partner)),
    );
    expect(
      matching.candidates.map((some) => [...some]),
      `seed ${seed}`,
    ).toEqual(possible);
  }
  expectOften(forgotten, seeds.length / 20);
});
