/**
 * A sweep over stages decides histories in which it is known which operations took effect before which others. Each
 * operation belongs to a *stage*, and every operation of a stage took effect before every operation of a later one.
 * Operations of the same stage can take effect in any order.
 *
 * Such a history has a linearization exactly when no operation completed before another one of an earlier stage was
 * invoked. (Then each operation can take effect just before the earliest completion in its own and all later stages.)
 */
import { NEVER } from '../../search/problem.ts';

export class Stages {
  /** Stage → the latest invocation, and the earliest completion. */
  readonly #invoked: Int32Array;
  readonly #completed: Int32Array;

  constructor(count: number) {
    this.#invoked = new Int32Array(count).fill(-1);
    this.#completed = new Int32Array(count).fill(NEVER);
  }

  /** Adds an operation that took effect after `invoked` and before `completed`. Both are positions of events. */
  add(stage: number, invoked: number, completed: number): void {
    if (invoked > (this.#invoked[stage] as number)) this.#invoked[stage] = invoked;
    if (completed < (this.#completed[stage] as number)) this.#completed[stage] = completed;
  }

  /** For each of these stages, in ascending order: the earliest completion in it and all later stages. */
  completedAfter(stages: readonly number[]): number[] {
    const found: number[] = [];
    let earliest = NEVER;
    let stage = this.#completed.length;
    for (const wanted of stages.toReversed()) {
      while (stage > wanted) earliest = Math.min(earliest, this.#completed[--stage] as number);
      found.push(earliest);
    }
    return found.reverse();
  }

  hasConflict(): boolean {
    let completedLater = NEVER;
    for (let stage = this.#invoked.length - 1; stage >= 0; stage--) {
      if (completedLater < (this.#invoked[stage] as number)) return true;
      completedLater = Math.min(completedLater, this.#completed[stage] as number);
    }
    return false;
  }
}
