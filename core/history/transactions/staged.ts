/** The operations of the transaction that is being read. They reach the table only when its entry is complete. */

type Column = Uint8Array<ArrayBuffer> | Int32Array<ArrayBuffer>;

/** A copy with twice the room. */
export function grown<T extends Column>(column: T): T {
  const larger = new (column.constructor as new (length: number) => T)(column.length * 2);
  larger.set(column);
  return larger;
}

/** What an operation says about the model: a read of `nil` says nothing. */
export const EITHER = 0;
export const LIST = 1;
export const REGISTER = 2;

export class StagedOperations {
  count = 0;
  kind = new Uint8Array(64);
  /** `EITHER`, `LIST` or `REGISTER`. */
  nature = new Uint8Array(64);
  key = new Int32Array(64);
  /** The value, or for a list the position of its first element in `elements`. */
  value = new Int32Array(64);
  /** How many elements a list had, or -1 if the value is no list. */
  length = new Int32Array(64);
  elements = new Int32Array(1024);
  elementCount = 0;
  /** All natures that occur, as bits. */
  natures = 0;

  clear(): void {
    this.count = 0;
    this.elementCount = 0;
    this.natures = 0;
  }

  add(kind: number, nature: number, key: number, value: number, length: number): void {
    const at = this.count++;
    if (at === this.kind.length) {
      this.kind = grown(this.kind);
      this.nature = grown(this.nature);
      this.key = grown(this.key);
      this.value = grown(this.value);
      this.length = grown(this.length);
    }
    this.kind[at] = kind;
    this.nature[at] = nature;
    this.natures |= nature;
    this.key[at] = key;
    this.value[at] = value;
    this.length[at] = length;
  }

  addElement(value: number): void {
    if (this.elementCount === this.elements.length) this.elements = grown(this.elements);
    this.elements[this.elementCount++] = value;
  }

  /** Leaves out the operations of the other model. */
  keepOnly(nature: number): void {
    const { count } = this;
    let kept = 0;
    for (let at = 0; at < count; at++) {
      if (this.nature[at] !== EITHER && this.nature[at] !== nature) continue;
      for (const column of [this.kind, this.nature, this.key, this.value, this.length])
        column[kept] = column[at] as number;
      kept++;
    }
    this.count = kept;
    this.natures = nature;
  }
}
