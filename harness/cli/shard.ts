import { UsageError } from '../config/index.ts';

/** Reads `--shard 2/4`. Returns `undefined` if the flag is absent, and throws if it's wrong. */
export function shardOf(given: unknown): { readonly index: number; readonly of: number } | undefined {
  if (given === undefined) return undefined;
  const [index = 0, of = 0] = /^(\d{1,4})\/(\d{1,4})$/.exec(String(given))?.slice(1).map(Number) ?? [];
  if (index >= 1 && index <= of) return { index, of };
  throw new UsageError({
    code: 'invalid-value',
    happened: `--shard is ${JSON.stringify(given)}`,
    expected: 'which of how many, such as 2/4',
  });
}
