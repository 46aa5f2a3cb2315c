/**
 * A heuristic that guesses in which order the events of each tick of the clock happened. If the guess has a
 * linearization, so has the history. This decides long histories of queues, sets and logs, in which a search would
 * learn of a wrong step only much later.
 */
import { NEMESIS, type Operation, type Process } from '../../../core/history/index.ts';
import type { Model } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { clientOf, INFO } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { type Forbids, hintsFor, type Precedes } from './hints.ts';

/** The time for a tick grows with the square of its events. A longer one keeps the order of its lines. */
const mostEventsOfTick = 1_000;

/**
 * The operations in the guessed order. Each client keeps its own. `undefined`: the model has no hints, or the budget
 * ended.
 */
export function likelyOrder<S>(
  history: PartitionedHistory,
  model: Model<S>,
  budget: Budget,
): readonly Operation[] | undefined {
  const hints = hintsFor(model);
  if (hints === undefined) return undefined;
  const forbidsOf: Forbids[] = [];
  for (let number = 0; number < history.partitionCount; number++) {
    const partition = history.partition(number);
    const forbids = hints(history, partition);
    for (const call of partition.calls) forbidsOf[call] = forbids;
  }
  const order = new GuessedOrder(history, forbidsOf);
  let tick: number[] = [];
  for (const [position, { process, time }] of history.operations.entries()) {
    if (process === NEMESIS) continue;
    if (tick.length > 0 && history.operations[tick[0] as number]?.time !== time) {
      if (budget.exceeded(() => 0) !== undefined) return undefined;
      order.addTick(tick);
      tick = [];
    }
    tick.push(position);
  }
  order.addTick(tick);
  return order.operations;
}

class GuessedOrder {
  readonly operations: Operation[] = [];
  readonly #history: PartitionedHistory;
  /** Call → the hints for its object. */
  readonly #forbidsOf: readonly (Forbids | undefined)[];
  /** Position in the history → position in the guess, or infinity. */
  readonly #placeOf: Float64Array;

  constructor(history: PartitionedHistory, forbidsOf: readonly Forbids[]) {
    this.#history = history;
    this.#forbidsOf = forbidsOf;
    this.#placeOf = new Float64Array(history.operations.length).fill(Number.POSITIVE_INFINITY);
  }

  /**
   * Operations begin as early as their clients allow. They end only when a client has to go on, so that as many as
   * possible overlap.
   */
  addTick(positions: readonly number[]): void {
    const waiting = new Map<Process | undefined, number[]>();
    for (const position of positions) {
      const client = positions.length > mostEventsOfTick ? undefined : clientOf(this.#at(position));
      const own = waiting.get(client) ?? [];
      waiting.set(client, own);
      own.push(position);
    }
    const isInvocation = (position: number | undefined): boolean =>
      position !== undefined && this.#at(position).type === 'invoke';
    for (const own of waiting.values()) while (isInvocation(own[0])) this.#add(own.shift() as number);
    while (waiting.size > 1) {
      const goingOn = [...waiting.values()].filter((own) => own.some(isInvocation));
      if (goingOn.length === 0) break;
      const notBegun = goingOn.flat().filter(isInvocation);
      const own =
        goingOn.find(([completion]) => this.#mayEndBefore(completion as number, notBegun)) ?? (goingOn[0] as number[]);
      do this.#add(own.shift() as number);
      while (isInvocation(own[0]));
    }
    for (const own of waiting.values()) for (const position of own) this.#add(position);
  }

  #mayEndBefore(completion: number, invocations: readonly number[]): boolean {
    const { callAt, outcomes } = this.#history.calls;
    const call = callAt[completion] as number;
    const forbids = this.#forbidsOf[call];
    if (forbids === undefined || outcomes[call] === INFO) return true;
    const others = invocations.map((position) => callAt[position] as number);
    return !others.some((other) => this.#forbidsOf[other] === forbids && forbids(call, other, this.#precedes));
  }

  readonly #precedes: Precedes = (one, other) => {
    const { outcomes, completions, invocations } = this.#history.calls;
    if (outcomes[one] === INFO) return false;
    const [endedAt, beganAt] = [completions[one] as number, invocations[other] as number];
    const [endPlace, beginningPlace] = [this.#placeOf[endedAt] as number, this.#placeOf[beganAt] as number];
    if (endPlace !== beginningPlace) return endPlace < beginningPlace;
    const [end, beginning] = [this.#at(endedAt), this.#at(beganAt)];
    return end.time < beginning.time || (endedAt < beganAt && clientOf(end) === clientOf(beginning));
  };

  #add(position: number): void {
    this.#placeOf[position] = this.operations.push(this.#at(position));
  }

  #at(position: number): Operation {
    return this.#history.operations[position] as Operation;
  }
}
