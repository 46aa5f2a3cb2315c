import type { OperationTemplate } from '../generator/index.ts';

/** An operation to perform: its name `f`, its argument `value`, and the `key` of its object. */
export interface NextOperation extends Pick<OperationTemplate, 'f' | 'value' | 'key'> {}

/** An operation after the faults, such as a final read. */
export interface LastOperation extends NextOperation {
  /** The operation after it, which may depend on its result. Absent or `undefined`: none. */
  followedBy?(result: unknown): LastOperation | undefined;
}
