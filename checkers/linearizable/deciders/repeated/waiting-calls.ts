/** Calls that a backtracking search lets take effect one after another, and can take back. */
import { NEVER } from '../../search/problem.ts';
import type { Span } from './collection-calls.ts';

/**
 * The calls have numbers, in the order of their completions. Those that never completed come last, in the order of
 * their invocations.
 */
export class WaitingCalls<S extends Span> {
  readonly calls: readonly S[];
  /** How many calls completed. */
  readonly obliged: number;
  readonly #isDone: Uint8Array;
  /** Call → the earliest invocation of this call and the later ones that completed. */
  readonly #invokedFrom: Int32Array;
  /** All calls with a lower number have taken effect. */
  #first = 0;
  /** No call with this number or a higher one has taken effect, apart from those that never completed. */
  #end = 0;

  constructor(calls: readonly S[]) {
    this.calls = calls.toSorted((a, b) => a.completed - b.completed || a.invoked - b.invoked);
    const open = this.calls.findIndex(({ completed }) => completed === NEVER);
    this.obliged = open === -1 ? calls.length : open;
    this.#isDone = new Uint8Array(calls.length);
    this.#invokedFrom = new Int32Array(this.obliged + 1).fill(NEVER);
    for (let call = this.obliged - 1; call >= 0; call--) {
      this.#invokedFrom[call] = Math.min((this.calls[call] as S).invoked, this.#invokedFrom[call + 1] as number);
    }
  }

  /** The call that completed first, of those that have not taken effect. */
  get first(): number {
    while (this.#first < this.obliged && this.#isDone[this.#first] === 1) this.#first++;
    return this.#first;
  }

  /** The earliest completion of a call that has not taken effect, or `NEVER`. */
  get deadline(): number {
    const { first } = this;
    return first < this.obliged ? (this.calls[first] as S).completed : NEVER;
  }

  isDone(call: number): boolean {
    return this.#isDone[call] === 1;
  }

  take(call: number): void {
    this.#isDone[call] = 1;
    if (call < this.obliged && call >= this.#end) this.#end = call + 1;
  }

  /** The caller takes calls back in the reverse order. */
  takeBack(call: number): void {
    this.#isDone[call] = 0;
    if (call >= this.obliged) return;
    if (call < this.#first) this.#first = call;
  }

  /**
   * The completed calls that have not taken effect yet and were invoked before `position`, in the order of their
   * completions.
   */
  *invokedBefore(position: number): Generator<number> {
    for (let call = this.#first; (this.#invokedFrom[call] as number) < position; call++) {
      if (this.#isDone[call] === 0 && (this.calls[call] as S).invoked < position) yield call;
    }
  }

  /** The same for the calls that never completed, in the order of their invocations. */
  *openBefore(position: number): Generator<number> {
    for (let call = this.obliged; call < this.calls.length && (this.calls[call] as S).invoked < position; call++) {
      if (this.#isDone[call] === 0) yield call;
    }
  }

  /** Two sets of calls that have taken effect have the same name exactly if they are equal. */
  name(): string {
    const { first } = this;
    while (this.#end > first && this.#isDone[this.#end - 1] === 0) this.#end--;
    const completed = this.#bits(first, this.#end);
    const open = this.#bits(this.obliged, this.calls.length);
    return `${first},${completed.length},${open.length},${completed}${open}`;
  }

  #bits(from: number, to: number): string {
    let name = '';
    for (let start = from; start < to; start += 16) {
      let bits = 0;
      for (let at = start; at < Math.min(start + 16, to); at++) bits |= (this.#isDone[at] as number) << (at - start);
      name += String.fromCharCode(bits);
    }
    return name;
  }
}
