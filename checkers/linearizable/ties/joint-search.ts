/**
 * Depth-first search for one order of the calls on all objects. Within one tick of the clock, each object may have a
 * linearization while these contradict each other: two clients each write one key and then miss the other's write. The
 * search takes only steps after which the object can finish.
 */
import { INFO, realTimeOrder } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { Explorer } from './explorer.ts';
import { ClientOrder, type Frontier } from './frontier.ts';
import type { ObjectPlace, ObjectSearch } from './object-search.ts';

interface JointPlace {
  readonly frontier: Frontier;
  /** Names the states of all objects: see `NumberedLists`. */
  readonly states: number;
}

/** `objects`: one for each partition. Returns a call that no order gets past, or `undefined` if there is an order. */
export function jointConflict<S>(
  history: PartitionedHistory,
  objects: readonly ObjectSearch<S>[],
  onStep: (bytes: number) => void,
): number | undefined {
  const order = new ClientOrder(history, eventsOf(history));
  const objectOf = new Int32Array(history.calls.count);
  for (const number of objects.keys()) for (const call of history.partition(number).calls) objectOf[call] = number;
  const lists = new NumberedLists(objects.length);
  /**
   * Where each object stands at the end of the path. `take` puts the old place back when the search returns from a
   * step.
   */
  const places = objects.map(({ start }) => start);

  const attempt = (call: number): ObjectPlace | undefined => {
    const number = objectOf[call] as number;
    return objects[number]?.step(places[number] as ObjectPlace, call);
  };
  function* take({ frontier, states }: JointPlace, call: number): Generator<JointPlace> {
    const number = objectOf[call] as number;
    const [before, next] = [places[number] as ObjectPlace, attempt(call)];
    if (next === undefined || objects[number]?.canFinish(next) !== true) return;
    places[number] = next;
    yield {
      frontier: order.after(frontier, call),
      states: lists.with(states, number, 1 + 2 * next.state + Number(next.isAfterOptional)),
    };
    places[number] = before;
  }
  function* following(place: JointPlace): Generator<JointPlace> {
    const ready = order.ready(place.frontier);
    const read = ready.find(
      (call) => objects[objectOf[call] as number]?.isRead(call) === true && attempt(call) !== undefined,
    );
    if (read !== undefined) return yield* take(place, read);
    for (const call of ready) yield* take(place, call);
    for (const call of order.spare(place.frontier)) yield* take(place, call);
  }
  const paths = {
    nameOf: ({ frontier, states }: JointPlace) => `${states} ${order.nameOf(frontier)}`,
    isEnd: ({ frontier }: JointPlace) => order.isAtEnd(frontier),
    following,
  };
  const explorer = new Explorer(paths, (bytes) => onStep(bytes + lists.newBytes()));
  return explorer.leadsToEnd({ frontier: order.start(), states: 0 }) ? undefined : order.lastReached;
}

function eventsOf({ operations, calls, placeOf }: PartitionedHistory): Int32Array {
  const events: number[] = [];
  for (const position of realTimeOrder(operations).positions) {
    const call = calls.callAt[position] as number;
    if (call === -1 || placeOf[call] === -1) continue;
    if (calls.invocations[call] === position) events.push(call << 1);
    else if (calls.outcomes[call] !== INFO) events.push((call << 1) | 1);
  }
  return Int32Array.from(events);
}

/**
 * Gives equal lists the same number, without a copy of each: a list is a tree of numbered pairs. 0 is the list of
 * zeros.
 */
class NumberedLists {
  readonly #depth: number;
  readonly #pairs: (readonly [number, number])[] = [[0, 0]];
  readonly #numbers = new Map([['0 0', 0]]);
  #counted = 0;

  constructor(length: number) {
    this.#depth = Math.ceil(Math.log2(length));
  }

  /** The list in which `value` stands at the position `at`. */
  with(list: number, at: number, value: number, depth = this.#depth): number {
    if (depth === 0) return value;
    const [even, odd] = this.#pairs[list] as readonly [number, number];
    const changed = this.with((at & 1) === 0 ? even : odd, at >> 1, value, depth - 1);
    const pair = (at & 1) === 0 ? ([changed, odd] as const) : ([even, changed] as const);
    const name = pair.join(' ');
    if (!this.#numbers.has(name)) this.#numbers.set(name, this.#pairs.push(pair) - 1);
    return this.#numbers.get(name) as number;
  }

  /** The memory that was added since the last call. */
  newBytes(): number {
    const added = this.#pairs.length - this.#counted;
    this.#counted = this.#pairs.length;
    return 200 * added;
  }
}
