/**
 * The fields of the entry that the fast path read last. One object serves all entries, because a new one for each would
 * take time.
 */
import type { RawOperation } from '../raw-operation.ts';

export class FastFields implements RawOperation {
  index: unknown;
  time: unknown;
  process: unknown;
  type: unknown;
  f: unknown;
  value: unknown;
  node: unknown;
  key: unknown;
  intended: unknown;
  error: unknown;

  clear(): void {
    this.index = undefined;
    this.time = undefined;
    this.process = undefined;
    this.type = undefined;
    this.f = undefined;
    this.value = undefined;
    this.node = undefined;
    this.key = undefined;
    this.intended = undefined;
    this.error = undefined;
  }

  /** False: the name isn't usual, so the entry may have another meaning. */
  set(name: string | undefined, value: unknown): boolean {
    switch (name) {
      case 'index':
        this.index = value;
        return true;
      case 'time':
        this.time = value;
        return true;
      case 'process':
        this.process = value;
        return true;
      case 'type':
        this.type = value;
        return true;
      case 'f':
        this.f = value;
        return true;
      case 'value':
        this.value = value;
        return true;
      case 'node':
        this.node = value;
        return true;
      case 'key':
        this.key = value;
        return true;
      case 'intended':
        this.intended = value;
        return true;
      case 'error':
        this.error = value;
        return true;
      default:
        return false;
    }
  }

  /** True if the fields have their usual spelling, and belong to an operation of a client. */
  areUsual(): boolean {
    const { index, type, process, f, time } = this;
    return (
      (type === 'ok' || type === 'invoke' || type === 'info' || type === 'fail') &&
      typeof process === 'number' &&
      typeof f === 'string' &&
      (typeof time === 'number' || time === undefined) &&
      typeof index !== 'string'
    );
  }
}
