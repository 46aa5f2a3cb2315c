/**
 * The `Problem` of one object while its history is still being recorded. (`../prepare/formulate.ts` makes the problem
 * of a finished history.)
 */
import type { Call, Model } from '../../models/index.ts';
import { DistinctCalls } from '../prepare/formulate.ts';
import type { Partition } from '../prepare/partitions.ts';
import { type ModelSpace, modelSpace } from '../search/model-space.ts';
import { NEVER, type Problem } from '../search/problem.ts';

export class GrowingProblem<S> implements Problem {
  readonly space: ModelSpace<S>;
  readonly initialStates: readonly number[];
  actions = new Int32Array(16);
  completedAt = new Int32Array(16);
  obliged = new Uint8Array(16);
  readonly #distinct = new DistinctCalls();
  #events = new Int32Array(32);
  #eventCount = 0;
  #operationCount = 0;

  constructor(model: Model<S>, initial: unknown) {
    this.space = modelSpace(model, this.#distinct.calls);
    this.initialStates = [this.space.intern(model.init(initial))];
  }

  get events(): Int32Array {
    return this.#events.subarray(0, this.#eventCount);
  }

  /**
   * Adds an invocation and returns the operation's number. `completed`: a number that grows with the completion time,
   * or `NEVER`.
   */
  invoke(call: Call, completed: number): number {
    const operation = this.#operationCount++;
    if (operation === this.actions.length) {
      this.actions = doubled(this.actions);
      this.completedAt = doubled(this.completedAt);
      const obliged = new Uint8Array(2 * operation);
      obliged.set(this.obliged);
      this.obliged = obliged;
    }
    this.actions[operation] = this.#distinct.numberOf(call);
    this.completedAt[operation] = completed;
    this.obliged[operation] = completed === NEVER ? 0 : 1;
    this.#record(operation << 1);
    return operation;
  }

  complete(operation: number): void {
    this.#record((operation << 1) | 1);
  }

  callOf(operation: number): Call {
    return this.#distinct.calls[this.actions[operation] as number] as Call;
  }

  /** The events so far as a finished partition. Calls that are still open count as never completed. */
  soFar(): Partition {
    const { events } = this;
    const count = this.#operationCount;
    const completedAt = new Int32Array(count).fill(NEVER);
    for (const [position, event] of events.entries()) if ((event & 1) === 1) completedAt[event >> 1] = position;
    return { key: undefined, count, calls: Int32Array.from(completedAt.keys()), events, completedAt, offset: 0 };
  }

  #record(event: number): void {
    if (this.#eventCount === this.#events.length) this.#events = doubled(this.#events);
    this.#events[this.#eventCount++] = event;
  }
}

function doubled(from: Int32Array): Int32Array<ArrayBuffer> {
  const to = new Int32Array(2 * from.length);
  to.set(from);
  return to;
}
