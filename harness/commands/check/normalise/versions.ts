/**
 * Understands registers whose values have versions. Jepsen's tests of etcd record a value as `[version value]`, and a
 * compare-and-set as `[version [expected new]]`. The version is only known when the operation has ended.
 */
import type { Operation } from '../../../../core/history/index.ts';
import type { Normalised } from './read-values.ts';

export function normaliseVersions(operations: readonly Operation[]): Normalised {
  const invocations = operations.filter(({ type }) => type === 'invoke');
  const hasVersions = operations.some(
    ({ type, f, value }) => type === 'ok' && f !== 'read' && isPair(value) && value[0] !== null,
  );
  if (!hasVersions || !invocations.every(({ f, value }) => isOpenPair(value) || (f === 'read' && value === null)))
    return { operations, notes: [] };
  // No compare-and-set can expect a version that its caller doesn't know.
  if (invocations.some(({ f, value }) => f === 'cas' && isOpenPair(value) && isPair(value[1])))
    return {
      operations: operations.map((operation) =>
        isPair(operation.value) ? { ...operation, value: operation.value[1] } : operation,
      ),
      notes: ['Values are pairs [version value]. Only the values were judged, not the versions.'],
    };
  return {
    operations: operations.map((operation) => (isEmptyRead(operation) ? { ...operation, value: null } : operation)),
    notes: [],
  };
}

/** A register without a value may have a version, such as 0. */
const isEmptyRead = ({ type, f, value }: Operation): boolean =>
  type === 'ok' && f === 'read' && isPair(value) && value[1] === null;

const isPair = (value: unknown): value is readonly [unknown, unknown] => Array.isArray(value) && value.length === 2;

const isOpenPair = (value: unknown): value is readonly [null, unknown] => isPair(value) && value[0] === null;
