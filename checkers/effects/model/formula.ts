/** A number in terms of what the customer has sent, such as `-2×$amount+30`. It is the same in every run. */
import { digestOf } from './digest.ts';

export interface Formula {
  /** Each has the names of one sent value, or of two that are multiplied. */
  readonly terms: readonly { readonly factor: number; readonly names: readonly string[] }[];
  readonly constant: number;
}

/** Without the rounding errors of floating-point numbers. */
export const rounded = (number: number): number => Number(number.toFixed(6));

/** NaN if it needs a value that was not sent. */
export function evaluate({ terms, constant }: Formula, sent: ReadonlyMap<string, string>): number {
  const products = terms.map(({ factor, names }) => names.reduce((all, name) => all * Number(sent.get(name)), factor));
  return rounded(products.reduce((sum, product) => sum + product, constant));
}

/** It begins with its sign. */
export function textOfFormula({ terms, constant }: Formula): string {
  const signOf = (number: number): string => (number < 0 ? '-' : '+');
  const parts = terms.map(({ factor, names }) => {
    const factors = [...(Math.abs(factor) === 1 ? [] : [Math.abs(factor)]), ...names.map((name) => `$${name}`)];
    return signOf(factor) + factors.join('×');
  });
  return parts.join('') + (constant === 0 && terms.length > 0 ? '' : signOf(constant) + Math.abs(constant));
}

export const isFormula = (text: string): boolean => /^(?:[+-](?:[\d.]+×)?\$\w+(?:×\$\w+)?)+(?:[+-][\d.]+)?$/.test(text);

/** Takes a text for which `isFormula` holds, or a number with its sign. */
export function parseFormula(text: string): Formula {
  const parts = [...text.matchAll(/([+-])([^+-]+)/g)].map(([, sign, product = '']) => {
    const factors = product.split('×');
    const names = factors.flatMap((one) => (one.startsWith('$') ? one.slice(1) : []));
    return { names, factor: Number(`${sign}${factors.find((one) => !one.startsWith('$')) ?? 1}`) };
  });
  return {
    terms: parts.filter(({ names }) => names.length > 0),
    constant: parts.find(({ names }) => names.length === 0)?.factor ?? 0,
  };
}

/** Its value for arbitrary amounts, which tells whether one formula is a multiple of another. */
export function exampleOf(text: string): number {
  const formula = parseFormula(text);
  const amountOf = (name: string): string => String(1e5 + Number.parseInt(digestOf(`$${name}`).slice(0, 5), 16));
  return evaluate(
    formula,
    new Map(formula.terms.flatMap(({ names }) => names.map((name) => [name, amountOf(name)] as const))),
  );
}
