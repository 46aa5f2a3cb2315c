/**
 * The minimal calls of a partial order: those that can take effect next. A call waits for those that ended at an
 * earlier time, and for the earlier ones of its own client. The search over events (`../search/search.ts`) can't follow
 * this order if several clients did more than one operation at the same time.
 */
import type { Operation } from '../../../core/history/index.ts';
import { clientOf, INFO } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';

/** Says which calls have taken effect. */
export interface Frontier {
  /**
   * The completion at this event waits for one of the `pending` calls. At the end of the events, all calls that had to
   * take effect have.
   */
  readonly position: number;
  /** Calls that began before `position` and still have to take effect, in the order of their completions. */
  readonly pending: readonly number[];
  readonly used: Used;
}

/** The calls with an unknown outcome that have taken effect. Equal sets have the same `number`. */
interface Used {
  readonly calls: ReadonlySet<number>;
  readonly number: number;
}

export class ClientOrder {
  readonly #history: PartitionedHistory;
  readonly #events: Int32Array;
  /** The positions of the invocations of calls with an unknown outcome. */
  readonly #optional: number[] = [];
  readonly #usedSets = new Map<string, Used>();
  #usedBytes = 0;
  #furthest = 0;

  /**
   * `events`: `call << 1` for an invocation and `call << 1 | 1` for a completion, with the numbers of the calls in the
   * whole history.
   */
  constructor(history: PartitionedHistory, events: Int32Array) {
    this.#history = history;
    this.#events = events;
    for (const [position, event] of events.entries()) if (this.isOptional(event >> 1)) this.#optional.push(position);
  }

  start(): Frontier {
    return this.#advance(0, [], { calls: new Set(), number: 0 });
  }

  isOptional(call: number): boolean {
    return this.#history.calls.outcomes[call] === INFO;
  }

  isAtEnd({ position }: Frontier): boolean {
    return position === this.#events.length;
  }

  nameOf({ position, pending, used }: Frontier): string {
    return `${position} ${used.number} ${pending.join(' ')}`;
  }

  /** The call with the last completion that a search has reached. If the search failed, no order gets past it. */
  get lastReached(): number {
    return (this.#events[this.#furthest] as number) >> 1;
  }

  bytes(): number {
    return this.#usedBytes;
  }

  /** The calls that have to take effect, and can now. */
  ready({ pending }: Frontier): readonly number[] {
    return pending.filter((call) => !this.#waits(call, pending));
  }

  /** The calls with an unknown outcome that can take effect now. */
  *spare({ position, pending, used }: Frontier): Generator<number> {
    for (const invokedAt of this.#optional) {
      if (invokedAt > position) return;
      const call = (this.#events[invokedAt] as number) >> 1;
      if (!used.calls.has(call) && !this.#waits(call, pending)) yield call;
    }
  }

  after({ position, pending, used }: Frontier, call: number): Frontier {
    if (this.isOptional(call)) return { position, pending, used: this.#with(used, call) };
    const rest = pending.filter((other) => other !== call);
    return this.#advance(position, rest, used);
  }

  #waits(call: number, pending: readonly number[]): boolean {
    const { invocations, completions } = this.#history.calls;
    const client = this.#clientOf(call);
    for (const other of pending) {
      if ((completions[other] as number) > (invocations[call] as number)) return false;
      if (this.#clientOf(other) === client) return true;
    }
    return false;
  }

  #clientOf(call: number): Operation['process'] {
    const { operations, calls } = this.#history;
    return clientOf(operations[calls.invocations[call] as number] as Operation);
  }

  #advance(from: number, pending: number[], used: Used): Frontier {
    const events = this.#events;
    const { completions } = this.#history.calls;
    const before = pending.length;
    let position = from;
    for (; position < events.length; position++) {
      const event = events[position] as number;
      if ((event & 1) === 1 && pending.includes(event >> 1)) break;
      if ((event & 1) === 0 && !this.isOptional(event >> 1)) pending.push(event >> 1);
    }
    if (position < events.length) this.#furthest = Math.max(this.#furthest, position);
    if (pending.length > before) pending.sort((a, b) => (completions[a] as number) - (completions[b] as number));
    return { position, pending, used };
  }

  #with({ calls: before }: Used, call: number): Used {
    const calls = [...before, call].sort((a, b) => a - b);
    const name = calls.join(' ');
    const known = this.#usedSets.get(name);
    if (known !== undefined) return known;
    const used = { calls: new Set(calls), number: this.#usedSets.size + 1 };
    this.#usedSets.set(name, used);
    this.#usedBytes += 200 + 40 * calls.length;
    return used;
  }
}
