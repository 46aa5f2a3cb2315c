/**
 * The events of a history in columns (typed arrays). They take a tenth of the memory of objects, and much less time to
 * fill.
 */
import type { LocatedOperation } from '../../formats/raw-operation.ts';
import { ValueTable } from './value-table.ts';

/** Types of events, in the column `types`. `OTHER`: the event isn't in the columns, but in `others`. */
export const INVOKE = 0;
export const OK = 1;
export const FAIL = 2;
export const INFO = 3;
export const OTHER = 4;

/** In a column of codes: the entry has no such field. In a column of numbers, that is `NaN`. */
export const ABSENT = -(2 ** 31);

export class EventColumns {
  readonly table = new ValueTable();
  length = 0;
  types: Uint8Array;
  lines: Int32Array;
  processes: Int32Array;
  functions: Int32Array;
  values: Int32Array;
  indexes: Float64Array;
  times: Float64Array;
  /** These exist as soon as an entry has such a field. */
  keys: Int32Array | undefined;
  nodes: Int32Array | undefined;
  errors: Int32Array | undefined;
  intended: Float64Array | undefined;
  /** Position → an event that isn't plain: one of the nemesis, or with a value that needs the full parser. */
  readonly others = new Map<number, LocatedOperation>();

  constructor(capacity: number) {
    this.types = new Uint8Array(capacity);
    this.lines = new Int32Array(capacity);
    this.processes = new Int32Array(capacity);
    this.functions = new Int32Array(capacity);
    this.values = new Int32Array(capacity);
    this.indexes = new Float64Array(capacity);
    this.times = new Float64Array(capacity);
  }

  /** Adds an event, and returns its position. The caller writes its fields into the columns. */
  add(line: number): number {
    if (this.length === this.types.length) this.#grow();
    this.lines[this.length] = line;
    return this.length++;
  }

  addOther(event: LocatedOperation): void {
    const at = this.add(event.line);
    this.types[at] = OTHER;
    this.others.set(at, event);
  }

  setKey(at: number, code: number): void {
    this.keys ??= this.#codes();
    this.keys[at] = code;
  }

  setNode(at: number, code: number): void {
    this.nodes ??= this.#codes();
    this.nodes[at] = code;
  }

  setError(at: number, code: number): void {
    this.errors ??= this.#codes();
    this.errors[at] = code;
  }

  setIntended(at: number, time: number): void {
    this.intended ??= new Float64Array(this.types.length).fill(Number.NaN);
    this.intended[at] = time;
  }

  #codes(): Int32Array {
    return new Int32Array(this.types.length).fill(ABSENT);
  }

  #grow(): void {
    const capacity = Math.ceil(this.types.length * 1.5) + 16;
    this.types = copied(new Uint8Array(capacity), this.types);
    this.lines = copied(new Int32Array(capacity), this.lines);
    this.processes = copied(new Int32Array(capacity), this.processes);
    this.functions = copied(new Int32Array(capacity), this.functions);
    this.values = copied(new Int32Array(capacity), this.values);
    this.indexes = copied(new Float64Array(capacity), this.indexes);
    this.times = copied(new Float64Array(capacity), this.times);
    if (this.keys !== undefined) this.keys = copied(new Int32Array(capacity).fill(ABSENT), this.keys);
    if (this.nodes !== undefined) this.nodes = copied(new Int32Array(capacity).fill(ABSENT), this.nodes);
    if (this.errors !== undefined) this.errors = copied(new Int32Array(capacity).fill(ABSENT), this.errors);
    if (this.intended !== undefined) this.intended = copied(new Float64Array(capacity).fill(Number.NaN), this.intended);
  }
}

function copied<Column extends Uint8Array | Int32Array | Float64Array>(larger: Column, column: Column): Column {
  larger.set(column);
  return larger;
}
