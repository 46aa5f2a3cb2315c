/**
 * The longest list that was read of each key. Every other list must be its beginning, so a read needs only its length.
 *
 * If two lists contradict each other, the key keeps the part on which all its reads agree.
 */
import { grown } from './staged.ts';

export interface Contradiction {
  /** Two lists that can't both have been the value of the key. */
  readonly one: readonly number[];
  readonly other: readonly number[];
}

const firstRoom = 32;
const shown = 64;

export class Versions {
  #elements = new Int32Array(1024);
  #used = 0;
  #start = new Int32Array(1024);
  #room = new Int32Array(1024);
  #length = new Int32Array(1024);
  /** Key → the first contradiction. */
  readonly contradictions = new Map<number, Contradiction>();

  get elements(): Int32Array {
    return this.#elements.subarray(0, this.#used);
  }

  startOf(key: number): number {
    return key < this.#start.length ? (this.#start[key] as number) : 0;
  }

  lengthOf(key: number): number {
    return key < this.#length.length ? (this.#length[key] as number) : 0;
  }

  /** Takes in what a read returned, and returns how long the list was. */
  see(key: number, list: Int32Array, from: number, count: number): number {
    while (key >= this.#start.length) {
      this.#start = grown(this.#start);
      this.#room = grown(this.#room);
      this.#length = grown(this.#length);
    }
    const start = this.#start[key] as number;
    const known = this.#length[key] as number;
    const elements = this.#elements;
    const common = Math.min(known, count);
    for (let at = 0; at < common; at++) {
      if (elements[start + at] === list[from + at]) continue;
      this.#contradict(key, at, list.subarray(from, from + count));
      return count;
    }
    if (count > known && !this.contradictions.has(key)) this.#extend(key, list, from, count);
    return count;
  }

  #contradict(key: number, agreed: number, list: Int32Array): void {
    const start = this.#start[key] as number;
    const known = this.#elements.subarray(start, start + (this.#length[key] as number));
    if (!this.contradictions.has(key))
      this.contradictions.set(key, { one: [...known.subarray(0, shown)], other: [...list.subarray(0, shown)] });
    this.#length[key] = agreed;
  }

  #extend(key: number, list: Int32Array, from: number, count: number): void {
    const known = this.#length[key] as number;
    if (count > (this.#room[key] as number)) this.#move(key, Math.max(firstRoom, 2 ** Math.ceil(Math.log2(count))));
    const start = this.#start[key] as number;
    for (let at = known; at < count; at++) this.#elements[start + at] = list[from + at] as number;
    this.#length[key] = count;
  }

  #move(key: number, room: number): void {
    while (this.#used + room > this.#elements.length) this.#elements = grown(this.#elements);
    const start = this.#start[key] as number;
    this.#elements.copyWithin(this.#used, start, start + (this.#length[key] as number));
    this.#start[key] = this.#used;
    this.#room[key] = room;
    this.#used += room;
  }
}
