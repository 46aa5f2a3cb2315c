/**
 * The variable heap of the CDCL solver: a binary heap of the unassigned variables, by activity (VSIDS). Those of recent
 * conflicts come first, and then the one that was made first.
 */
const DECAY = 0.95;
const TOO_LARGE = 1e100;

export class VariableHeap {
  readonly #activities: Float64Array;
  readonly #heap: number[];
  /** Variable → its index in the heap, or -1. */
  readonly #places: Int32Array;
  #bonus = 1;

  constructor(count: number) {
    this.#activities = new Float64Array(count);
    this.#heap = Array.from({ length: count }, (_, variable) => variable);
    this.#places = Int32Array.from(this.#heap);
  }

  /** `undefined`: none is left. */
  take(): number | undefined {
    const heap = this.#heap;
    const [first] = heap;
    const last = heap.pop();
    if (first === undefined || last === undefined) return undefined;
    this.#places[first] = -1;
    if (heap.length === 0) return first;
    let place = 0;
    for (let child = 1; child < heap.length; child = 2 * place + 1) {
      if (child + 1 < heap.length && this.#precedes(heap[child + 1] as number, heap[child] as number)) child++;
      if (!this.#precedes(heap[child] as number, last)) break;
      this.#put(heap[child] as number, place);
      place = child;
    }
    this.#put(last, place);
    return first;
  }

  insert(variable: number): void {
    if (this.#places[variable] === -1) this.#rise(variable, this.#heap.push(variable) - 1);
  }

  /** The variable took part in a conflict. */
  bump(variable: number): void {
    this.#activities[variable] = (this.#activities[variable] as number) + this.#bonus;
    if (this.#places[variable] !== -1) this.#rise(variable, this.#places[variable] as number);
  }

  /** Later conflicts count more. */
  decay(): void {
    this.#bonus /= DECAY;
    if (this.#bonus < TOO_LARGE) return;
    for (const [variable, activity] of this.#activities.entries()) this.#activities[variable] = activity / TOO_LARGE;
    this.#bonus /= TOO_LARGE;
  }

  #precedes(one: number, other: number): boolean {
    const difference = (this.#activities[one] as number) - (this.#activities[other] as number);
    return difference === 0 ? one < other : difference > 0;
  }

  #rise(variable: number, from: number): void {
    let place = from;
    for (; place > 0 && this.#precedes(variable, this.#heap[(place - 1) >> 1] as number); place = (place - 1) >> 1)
      this.#put(this.#heap[(place - 1) >> 1] as number, place);
    this.#put(variable, place);
  }

  #put(variable: number, place: number): void {
    this.#heap[place] = variable;
    this.#places[variable] = place;
  }
}
