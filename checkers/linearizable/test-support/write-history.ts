/** Short notations for the histories of tests. */
import type { Operation, OperationType } from '../../../core/history/index.ts';

export interface Line {
  readonly process: Operation['process'];
  readonly type: OperationType;
  readonly f: string;
  readonly value?: unknown;
  readonly time?: number;
  readonly key?: string;
  readonly error?: NonNullable<Operation['error']>;
}

/** Lines without a time happen one after another. */
export function history(...lines: readonly Line[]): Operation[] {
  return lines.map(({ time, value = null, ...line }, index) => ({ index, time: time ?? index * 10, value, ...line }));
}

/** Operations of one process, each complete before the next begins: `['write', 1]`, `['read', null, 1]`. */
export function sequential(...calls: readonly (readonly [f: string, input: unknown, output?: unknown])[]): Operation[] {
  return history(
    ...calls.flatMap(([f, input, output = null]): Line[] => [
      { process: 0, type: 'invoke', f, value: input },
      { process: 0, type: 'ok', f, value: output },
    ]),
  );
}

/** Concurrent operations, each by its own process. They complete in the given order. */
export function concurrent(...calls: readonly (readonly [f: string, input: unknown, output?: unknown])[]): Operation[] {
  return history(
    ...calls.map(([f, input], process): Line => ({ process, type: 'invoke', f, value: input })),
    ...calls.map(([f, , output = null], process): Line => ({ process, type: 'ok', f, value: output })),
  );
}
