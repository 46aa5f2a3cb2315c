/**
 * Was an operation served? It was if it succeeded, or if it was refused for a reason that lies in the request: no
 * stock, a declined payment, a lost compare-and-set. A target that gives such a reason works. Checkers and reports both
 * count by this rule, so that their figures agree.
 */
import type { Operation } from './operation.ts';

/** Errors that mean that the target was unavailable or gave no usable response. */
const unavailableCodes: ReadonlySet<string> = new Set([
  'not-leader',
  'overloaded',
  'unavailable',
  'connection-refused',
  'connection-lost',
  'server-error',
  'unexpected-response',
  'client-failed',
  'timeout',
  'interrupted',
]);

/** `undefined`: the operation never completed. */
export function isServed(completion: Pick<Operation, 'type' | 'error'> | undefined): boolean {
  if (completion?.type === 'ok') return true;
  return completion?.type === 'fail' && !unavailableCodes.has(completion.error?.code ?? 'unavailable');
}
