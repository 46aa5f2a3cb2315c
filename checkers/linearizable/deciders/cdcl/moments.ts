/**
 * The theory solver of the CDCL search: propagates the earliest moment at which each call can take effect, given real
 * time and some choices of the form "this call comes before that one". The choices contradict each other exactly when
 * they form a cycle, or push a call behind its completion.
 */

/** Distance between two events. The moments between them are for calls that follow one another there. */
const EVENT = 2 ** 21;
const NONE = -1;

export class Moments {
  readonly #earliest: Float64Array;
  readonly #latest: Float64Array;
  /** Call → the choice that gave it its moment, or `NONE` if its invocation did. */
  readonly #causes: Int32Array;
  /** Call → the choices that put another call after it. */
  readonly #after: readonly number[][];
  /** By choice, in the order in which they were made. */
  readonly #firsts: number[] = [];
  readonly #seconds: number[] = [];
  readonly #labels: number[] = [];
  readonly #changesBefore: number[] = [];
  /** For each changed moment: the call, its moment and its cause before. */
  readonly #changes: number[] = [];

  /** The arguments are positions of events. There must be fewer than `EVENT` calls. */
  constructor(invokedAt: Int32Array, completedAt: Int32Array) {
    this.#earliest = Float64Array.from(invokedAt, (position) => position * EVENT);
    this.#latest = Float64Array.from(completedAt, (position) => position * EVENT);
    this.#causes = new Int32Array(invokedAt.length).fill(NONE);
    this.#after = Array.from(invokedAt, () => []);
  }

  /** Sorted by this, the calls agree with real time and with all choices. */
  earliest(call: number): number {
    return this.#earliest[call] as number;
  }

  /** Does this order of two calls look better than the other one? */
  prefers(first: number, second: number): boolean {
    const [earliest, latest] = [this.#earliest, this.#latest];
    return (
      (earliest[first] as number) + (latest[first] as number) <
      (earliest[second] as number) + (latest[second] as number)
    );
  }

  /**
   * Returns the labels of choices that contradict each other, this one among them; `undefined` if there are none. The
   * caller must then undo this one.
   */
  choose(first: number, second: number, label: number): number[] | undefined {
    const [earliest, causes] = [this.#earliest, this.#causes];
    const choice = this.#labels.push(label) - 1;
    this.#firsts.push(first);
    this.#seconds.push(second);
    this.#changesBefore.push(this.#changes.length);
    this.#after[first]?.push(choice);
    const pending = [choice];
    for (let at = 0; at < pending.length; at++) {
      const next = pending[at] as number;
      const call = this.#seconds[next] as number;
      const moment = (earliest[this.#firsts[next] as number] as number) + 1;
      if (moment <= (earliest[call] as number)) continue;
      if (call === first) return this.#chainTo(next, true);
      if (moment >= (this.#latest[call] as number)) return this.#chainTo(next, false);
      this.#changes.push(call, earliest[call] as number, causes[call] as number);
      earliest[call] = moment;
      causes[call] = next;
      for (const following of this.#after[call] as number[]) pending.push(following);
    }
    return undefined;
  }

  /** Takes the last choice back, if it has this label. */
  undo(label: number): void {
    if (this.#labels.at(-1) !== label) return;
    this.#labels.pop();
    this.#seconds.pop();
    this.#after[this.#firsts.pop() as number]?.pop();
    const changes = this.#changes;
    for (const length = this.#changesBefore.pop() as number; changes.length > length;) {
      const [cause, moment, call] = [changes.pop() as number, changes.pop() as number, changes.pop() as number];
      this.#causes[call] = cause;
      this.#earliest[call] = moment;
    }
  }

  /**
   * The labels of the choices that lead to `last`: from the newest choice on if they form a cycle, and otherwise from
   * an invocation.
   */
  #chainTo(last: number, isCycle: boolean): number[] {
    const newest = this.#labels.length - 1;
    const labels: number[] = [];
    let newestAt = NONE;
    for (let choice = last; choice !== NONE; choice = this.#causes[this.#firsts[choice] as number] as number) {
      // A cycle can push a call behind its completion before it is closed.
      if (choice === newest && newestAt !== NONE) return labels.slice(newestAt);
      if (choice === newest) newestAt = labels.length;
      labels.push(this.#labels[choice] as number);
      if (choice === newest && isCycle) break;
    }
    return labels;
  }
}
