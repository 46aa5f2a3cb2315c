/** Understands removals that say in words that nothing was there, such as `dequeue → "empty"`. Models expect `null`. */
import type { Operation } from '../../../../core/history/index.ts';
import type { Normalised } from './read-values.ts';

const removals: ReadonlySet<string> = new Set(['dequeue', 'pop']);
const words: ReadonlySet<unknown> = new Set(['', 'empty', 'nil', 'null', 'none', 'nothing']);

const wordOf = (value: unknown): unknown => (typeof value === 'string' ? value.toLowerCase() : undefined);

/** A word that was put in is a value. */
export function normaliseRemovals(operations: readonly Operation[], initial: unknown): Normalised {
  const inserted = new Set<unknown>(Array.isArray(initial) ? initial.map(wordOf) : []);
  for (const { type, f, value } of operations) if (type === 'invoke' && !removals.has(f)) inserted.add(wordOf(value));
  const saysEmpty = ({ type, f, value }: Operation): boolean =>
    type === 'ok' && removals.has(f) && words.has(wordOf(value)) && !inserted.has(wordOf(value));
  const example = operations.find(saysEmpty);
  if (example === undefined) return { operations, notes: [] };
  return {
    operations: operations.map((operation) => (saysEmpty(operation) ? { ...operation, value: null } : operation)),
    notes: [`An answer of ${JSON.stringify(example.value)} was taken to mean that nothing was there.`],
  };
}
