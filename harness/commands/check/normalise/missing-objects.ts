/**
 * Understands a read of `null` from a counter, a set or a log. Stores create these with the first change, and report
 * them as missing before.
 */
import { isPlainFailure } from '../../../../core/formats/index.ts';
import type { Operation } from '../../../../core/history/index.ts';
import type { Normalised } from './read-values.ts';

const emptyOf: Readonly<Record<string, unknown>> = { counter: 0, set: [], 'append-log': [] };

export const mayBeMissing = (model: string): boolean => Object.hasOwn(emptyOf, model);

/** `nilReads`: how many reads it changed. */
export function emptyWhereMissing(plain: Normalised, model: string): Normalised & { readonly nilReads?: number } {
  const value = emptyOf[model];
  const isMissing = (one: Operation): boolean => one.type === 'ok' && one.f === 'read' && one.value === null;
  const nilReads = mayBeMissing(model) ? plain.operations.filter(isMissing).length : 0;
  if (nilReads === 0) return plain;
  // Some recorders write the type `ok` whenever a call returns, also with an error.
  const understood = (one: Operation): Operation =>
    one.error !== undefined && isPlainFailure(`${one.error.message}: ${one.error.code}`)
      ? { ...one, type: 'fail' }
      : { ...one, value };
  return {
    operations: plain.operations.map((one) => (isMissing(one) ? understood(one) : one)),
    notes: [...plain.notes, `A read that found nothing counts as a read of ${JSON.stringify(value)}.`],
    nilReads,
  };
}

/**
 * False if a read shows that the history is of another kind of object. A checker leaves such a history alone, where a
 * model would refuse it.
 */
export function readsOnlyFrom(model: string, operations: readonly Operation[]): boolean {
  const kind = typeof emptyOf[model];
  return operations.every(
    ({ type, f, value }) => type !== 'ok' || f !== 'read' || value === null || typeof value === kind,
  );
}
