/** Finds the operation that wrote a value of a key. */
import type { TransactionTable } from '../../core/history/transactions/table.ts';
import { WRITE } from '../../core/history/transactions/table.ts';

export class Writers {
  readonly #table: TransactionTable;
  /** Operation + 1, or 0 for an empty place. */
  readonly #places: Int32Array;
  readonly #mask: number;
  /** Key → two operations that wrote the same value of it, so that a read doesn't tell which one it saw. */
  readonly repeated = new Map<number, readonly [first: number, second: number]>();

  constructor(table: TransactionTable) {
    this.#table = table;
    let writes = 0;
    for (let at = 0; at < table.operations; at++) if (table.kind[at] === WRITE) writes++;
    const room = 2 ** Math.ceil(Math.log2(Math.max(16, writes * 2)));
    this.#places = new Int32Array(room);
    this.#mask = room - 1;
  }

  add(operation: number): void {
    const { key, value } = this.#table;
    const place = this.#placeOf(key[operation] as number, value[operation] as number);
    const known = this.#places[place] as number;
    if (known === 0) this.#places[place] = operation + 1;
    else if (!this.repeated.has(key[operation] as number))
      this.repeated.set(key[operation] as number, [known - 1, operation]);
  }

  /** -1: nobody wrote it. */
  find(key: number, value: number): number {
    return (this.#places[this.#placeOf(key, value)] as number) - 1;
  }

  #placeOf(key: number, value: number): number {
    const { key: keys, value: values } = this.#table;
    let hash = Math.imul(key, 0x9e3779b1) ^ Math.imul(value, 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
    let place = (hash ^ (hash >>> 13)) & this.#mask;
    for (;;) {
      const known = this.#places[place] as number;
      if (known === 0 || (keys[known - 1] === key && values[known - 1] === value)) return place;
      place = (place + 1) & this.#mask;
    }
  }
}
