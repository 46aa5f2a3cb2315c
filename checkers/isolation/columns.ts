/** Helpers for columns of numbers. */

import { grown } from '../../core/history/transactions/staged.ts';

export class IntList {
  length = 0;
  items: Int32Array<ArrayBuffer>;

  constructor(room = 64) {
    this.items = new Int32Array(room);
  }

  push(item: number): void {
    if (this.length === this.items.length) this.items = grown(this.items);
    this.items[this.length++] = item;
  }

  pop(): number {
    return this.items[--this.length] as number;
  }

  get view(): Int32Array {
    return this.items.subarray(0, this.length);
  }
}

/** Numbers in groups: those of group g are `items[start[g]]` to `items[start[g + 1] - 1]`. */
export interface Groups {
  readonly start: Int32Array;
  readonly items: Int32Array;
}

/** Sorts items by their group, and keeps their order within a group. */
export function grouped(items: Int32Array, groupOf: (item: number) => number, groups: number): Groups {
  const start = new Int32Array(groups + 1);
  for (const item of items) {
    const next = groupOf(item) + 1;
    start[next] = (start[next] as number) + 1;
  }
  for (let group = 0; group < groups; group++)
    start[group + 1] = (start[group + 1] as number) + (start[group] as number);
  const fill = start.slice(0, groups);
  const sorted = new Int32Array(items.length);
  for (const item of items) {
    const group = groupOf(item);
    const at = fill[group] as number;
    sorted[at] = item;
    fill[group] = at + 1;
  }
  return { start, items: sorted };
}
