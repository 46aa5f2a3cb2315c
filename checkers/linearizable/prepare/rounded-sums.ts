/**
 * Finds counters whose sums are not exact. Here 0.1 + 0.2 is 0.30000000000000004, and in a store with decimal numbers
 * it is 0.3. So a read that differs from the sum proves no violation.
 */
import type { Operation } from '../../../core/history/index.ts';
import type { LinearizabilityOptions } from '../result.ts';

interface Options<S> extends Pick<LinearizabilityOptions<S>, 'model' | 'initial'> {
  readonly initially?: { readonly byKey?: Readonly<Record<string, unknown>> };
}

/** Halves, quarters and so on are exact in binary and in decimal numbers. */
const isRounded = (value: unknown): value is number =>
  typeof value === 'number' &&
  Number.isFinite(value) &&
  !Number.isSafeInteger(value) &&
  !Number.isSafeInteger(value * 1024);

/**
 * The first amount or initial count that makes sums inexact. `undefined`: there is none, or the model is no counter.
 */
export function roundedAmount<S>(
  operations: readonly Operation[],
  { model, initial, initially }: Options<S>,
): number | undefined {
  if (model.counting === undefined) return undefined;
  const addition = operations.find(
    ({ type, f, value }) => type === 'invoke' && isRounded(value) && f !== 'read' && model.functions.includes(f),
  );
  return [addition?.value, initial, ...Object.values(initially?.byKey ?? {})].find(isRounded);
}
