/**
 * Depth-first search for an order of the calls on one object in which each client keeps its own order. It skips no
 * linearization:
 * - A read that fits takes effect at once, because it changes nothing.
 * - A call with an unknown outcome is of no use if it changes nothing, or if an overwrite comes next. No other call
 *   waits for it.
 * - Of several such calls that do the same, one is enough.
 */
import type { Model } from '../../models/index.ts';
import { modelProblem, registerProblem } from '../prepare/formulate.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';
import type { RegisterColumns } from '../prepare/register-columns.ts';
import { OVERWRITE, type Problem, READ } from '../search/problem.ts';
import { Explorer } from './explorer.ts';
import { ClientOrder, type Frontier } from './frontier.ts';
import { LostValues } from './lost-values.ts';

export interface ObjectPlace {
  readonly frontier: Frontier;
  readonly state: number;
  /** The last step was a call with an unknown outcome. */
  readonly isAfterOptional: boolean;
}

export interface SearchedObject<S> {
  readonly partition: Partition;
  readonly model: Model<S>;
  readonly initial: unknown;
  /** Only for a register. */
  readonly columns: RegisterColumns | undefined;
}

export class ObjectSearch<S> {
  readonly start: ObjectPlace;
  readonly #problem: Problem;
  readonly #order: ClientOrder;
  readonly #localOf: (call: number) => number;
  readonly #lostValues: LostValues | undefined;
  readonly #explorer: Explorer<ObjectPlace>;

  constructor(
    history: PartitionedHistory,
    { partition, model, initial, columns }: SearchedObject<S>,
    onStep: (bytes: number) => void,
  ) {
    const { calls, events, offset, count } = partition;
    this.#localOf = (call) => (history.placeOf[call] as number) - offset;
    this.#problem =
      columns === undefined
        ? modelProblem(history, partition, model, initial)
        : registerProblem(columns, new Uint8Array(count).fill(1), partition);
    this.#lostValues = columns && new LostValues(columns, partition, this.#localOf);
    this.#order = new ClientOrder(
      history,
      events.map((event) => ((calls[event >> 1] as number) << 1) | (event & 1)),
    );
    this.start = {
      frontier: this.#order.start(),
      state: this.#problem.initialStates[0] as number,
      isAfterOptional: false,
    };
    this.#explorer = new Explorer(
      {
        nameOf: ({ frontier, state, isAfterOptional }) =>
          `${state}${isAfterOptional ? '?' : ' '}${this.#order.nameOf(frontier)}`,
        isEnd: ({ frontier }) => this.#order.isAtEnd(frontier),
        following: (place) => this.#following(place),
      },
      onStep,
    );
  }

  /** Does some order explain the rest of the calls? */
  canFinish(place: ObjectPlace): boolean {
    return this.#explorer.leadsToEnd(this.#afterReads(place));
  }

  get lastReached(): number {
    return this.#order.lastReached;
  }

  bytes(): number {
    return this.#problem.space.bytes() + this.#order.bytes();
  }

  isRead(call: number): boolean {
    return this.#problem.space.nature(this.#actionOf(call)) === READ;
  }

  /** `undefined`: the call doesn't fit here, or is of no use. */
  step({ frontier: before, state: from, isAfterOptional }: ObjectPlace, call: number): ObjectPlace | undefined {
    const { space } = this.#problem;
    const action = this.#actionOf(call);
    if (isAfterOptional && space.nature(action) === OVERWRITE) return undefined;
    const state = space.next(from, action);
    const isOptional = this.#order.isOptional(call);
    if (state === -1 || (isOptional && state === from)) return undefined;
    const frontier = this.#order.after(before, call);
    if (state !== from && this.#lostValues?.isMissed(from, frontier) === true) return undefined;
    return { frontier, state, isAfterOptional: isOptional };
  }

  *#following(place: ObjectPlace): Generator<ObjectPlace> {
    for (const call of this.#order.ready(place.frontier)) {
      const next = this.step(place, call);
      if (next !== undefined) yield this.#afterReads(next);
    }
    const tried = new Set<number>();
    for (const call of this.#order.spare(place.frontier)) {
      const next = tried.has(this.#actionOf(call)) ? undefined : this.step(place, call);
      tried.add(this.#actionOf(call));
      if (next !== undefined) yield this.#afterReads(next);
    }
  }

  #afterReads(from: ObjectPlace): ObjectPlace {
    const fits = (call: number): boolean =>
      this.isRead(call) && this.#problem.space.next(from.state, this.#actionOf(call)) !== -1;
    let place = from;
    for (;;) {
      const reads = this.#order.ready(place.frontier).filter(fits);
      if (reads.length === 0) return place;
      const frontier = reads.reduce((before, read) => this.#order.after(before, read), place.frontier);
      place = { frontier, state: from.state, isAfterOptional: false };
    }
  }

  #actionOf(call: number): number {
    return this.#problem.actions[this.#localOf(call)] as number;
  }
}
