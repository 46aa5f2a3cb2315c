/** Writes the test of Vitest that makes one trial again. */
import { inspect } from 'node:util';

export const inCode = (value: unknown): string => inspect(value, { breakLength: Number.POSITIVE_INFINITY });

/** `caller`: the function of the library that gets the options. */
export const regressionTest = (title: string, caller: 'run' | 'explore', options: object): string =>
  [
    `test(${inCode(title)}, { timeout: 600_000 }, async () => {`,
    `  const { verdict, summary } = await ${caller}(${inCode(options)});`,
    "  expect(verdict, summary).toBe('valid');",
    '});',
  ].join('\n');
