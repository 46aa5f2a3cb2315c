/** Names the callers of a lock in a history that doesn't: each client is one. */
import type { Operation } from '../../../../core/history/index.ts';
import type { Normalised } from './read-values.ts';

export function namedOwners(operations: readonly Operation[]): Normalised {
  if (operations.some(({ type, value }) => type === 'invoke' && value !== null && value !== undefined))
    return { operations, notes: [] };
  return {
    operations: operations.map((operation) =>
      operation.type === 'invoke'
        ? { ...operation, value: `client ${operation.client ?? operation.process}` }
        : operation,
    ),
    notes: ['No operation names its caller, so each client counts as one.'],
  };
}
