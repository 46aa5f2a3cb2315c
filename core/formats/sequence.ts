/** Follows the operations while they are read. So a history that is in order needs no further look at all of them. */
import { NEMESIS, type Process } from '../history/operation.ts';

/** The times of the clients. The nemesis may use another clock. */
export interface TimeSpan {
  readonly first: number;
  readonly last: number;
  readonly hasFractions: boolean;
}

export class Sequence implements TimeSpan {
  first = Number.POSITIVE_INFINITY;
  last = Number.NEGATIVE_INFINITY;
  hasFractions = false;
  hasDrains = false;
  #previousIndex = Number.NEGATIVE_INFINITY;
  #clientEvents = 0;
  #rises = true;

  add(index: number, time: number, process: Process, f: string): void {
    if (index <= this.#previousIndex) this.#rises = false;
    this.#previousIndex = index;
    if (process === NEMESIS) return;
    this.#clientEvents++;
    if (f === 'drain') this.hasDrains = true;
    if (time <= this.last) this.#rises = false;
    else this.last = time;
    if (time < this.first) this.first = time;
    if (!this.hasFractions && !Number.isInteger(time)) this.hasFractions = true;
  }

  /** True if each index is larger than the one before, and each time of a client is later than the one before. */
  get isInOrder(): boolean {
    return this.#rises && this.#clientEvents > 1;
  }
}
