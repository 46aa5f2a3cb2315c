/** Finds the formula by which a number follows what the customer has sent, in every fault-free run. */
import { evaluate, type Formula, namesId, rounded } from '../../../checkers/effects/index.ts';

/** Of one run: what was sent, and what one column has in the end. */
export interface Sample {
  readonly sent: ReadonlyMap<string, string>;
  readonly values: readonly string[];
}

/** The candidates grow as 3 to this power. */
const summandsMax = 5;
/** A line passes through any two points. */
const pointsLeast = 3;

export const isNumber = (text = ''): boolean => /^[+-]?\d{1,15}(?:\.\d+)?$/.test(text);

/** Each way to take one item of each list. The first takes all the first ones. */
export const combinations = <Item>(lists: readonly (readonly Item[])[]): readonly (readonly Item[])[] =>
  lists.reduce<Item[][]>((heads, list) => heads.flatMap((head) => list.map((item) => [...head, item])), [[]]);

/** The simplest that gives `value` in the first sample, and one of the values of each other. */
export function formulaFor(value: number, samples: readonly Sample[]): Formula | undefined {
  const candidates = shapesOf(amountsIn(samples)).flatMap((terms) => {
    const xs = samples.map(({ sent }) => evaluate({ terms, constant: 0 }, sent));
    const [x = 0] = xs;
    const other = xs.findIndex((one) => one !== x);
    return (samples[other]?.values ?? []).flatMap((text): readonly Formula[] => {
      const slope = rounded((Number(text) - value) / ((xs[other] ?? 0) - x));
      const constant = rounded(value - slope * x);
      if (slope === 0 || (constant !== 0 && new Set(xs).size < pointsLeast)) return [];
      return [{ constant, terms: terms.map(({ factor, names }) => ({ factor: factor * slope, names })) }];
    });
  });
  return candidates.find((formula) =>
    samples.every(({ sent, values }) => values.map(Number).includes(evaluate(formula, sent))),
  );
}

/** A serial number fits every other one, until a retry leaves a gap. */
function amountsIn(samples: readonly Sample[]): readonly string[] {
  return [...(samples[0]?.sent.keys() ?? [])].filter((name) => {
    const texts = samples.map(({ sent }) => sent.get(name));
    const strides = new Set(texts.slice(1).map((text, at) => Number(text) - Number(texts[at])));
    return texts.every((text) => isNumber(text)) && strides.size > 1 && !namesId(name.replace(/_\d+$/, ''));
  });
}

/** One amount, a price times a quantity, or sums and differences. */
function shapesOf(amounts: readonly string[]): readonly Formula['terms'][] {
  const first = amounts.slice(0, summandsMax);
  const products = first.flatMap((one, at) => first.slice(at + 1).map((other) => [one, other]));
  const sums = combinations(first.map((name) => [0, 1, -1].map((factor) => ({ factor, names: [name] }))))
    .map((terms) => terms.filter(({ factor }) => factor !== 0))
    .filter((terms) => terms.length > 1 && terms[0]?.factor === 1)
    .sort((a, b) => a.length - b.length);
  return [...[...amounts.map((name) => [name]), ...products].map((names) => [{ factor: 1, names }]), ...sums];
}
