/**
 * Checks whether a history of appends to one list, and of reads of the whole list, is linearizable. The final list
 * shows the order in which the appends took effect, so no search is needed. It must contain every acknowledged append
 * once and no refused one, and its order must agree with real time.
 */
export interface ListOperation {
  readonly id: string;
  readonly kind: 'append' | 'read';
  readonly invokedMs: number;
  /** Infinite when the operation never returned. */
  readonly returnedMs: number;
  readonly outcome: 'done' | 'refused' | 'unknown';
  /** The list that the operation returned. The list that an append returns must end with its own item. */
  readonly list?: readonly string[];
}

/** Returns the violations, one sentence each. The result is empty when the history is linearizable. */
export function listViolations(operations: readonly ListOperation[], final: readonly string[]): readonly string[] {
  const position = new Map(final.map((id, index) => [id, index]));
  const violations: string[] = [];
  if (position.size !== final.length) violations.push(`an append took effect twice: ${final.join(' ')}`);
  for (const { id, kind, outcome, list } of operations) {
    if (kind === 'append' && outcome === 'refused' && position.has(id))
      violations.push(`${id} was refused, but took effect`);
    if (kind === 'append' && outcome === 'done' && !position.has(id))
      violations.push(`${id} was acknowledged, but is lost`);
    if (list?.some((item, index) => final[index] !== item))
      violations.push(`${id} returned ${list.join(' ')}, which is not a prefix of ${final.join(' ')}`);
    if (kind === 'append' && list !== undefined && list.at(-1) !== id)
      violations.push(`${id} returned a list that does not end with it`);
  }
  // Real-time order: an operation that began after another one had returned must come after it in the final list. An
  // append has the position of its item, and a read comes directly after the last item that it returned.
  const positioned = operations.flatMap((operation) => {
    const at =
      operation.kind === 'read'
        ? operation.list === undefined
          ? undefined
          : operation.list.length - 0.5
        : position.get(operation.id);
    return at === undefined ? [] : [{ ...operation, at }];
  });
  for (const earlier of positioned) {
    if (earlier.outcome !== 'done') continue;
    for (const later of positioned) {
      if (later.invokedMs > earlier.returnedMs && later.at < earlier.at)
        violations.push(`${later.id} began after ${earlier.id} had returned, but took effect before it`);
    }
  }
  return violations;
}
