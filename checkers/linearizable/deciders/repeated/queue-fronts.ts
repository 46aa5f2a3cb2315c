/**
 * The states and steps of the beam search for a FIFO queue in which a value can be enqueued several times.
 *
 * A queue hands its values out in the order in which it took them in. So the enqueues that were undone and the dequeues
 * that undid them have one common order. Each step adds one *pair* to this order: an enqueue and a dequeue of the same
 * value. What the queue holds at some moment does not matter. A *front* says which calls are in the order so far.
 *
 * A call can come next if it was invoked before any of the calls after it completed. Then all calls can take effect
 * just after the latest invocation among themselves and the calls before them. The calls after a dequeue are the other
 * dequeues, and the removals that found the queue empty; the calls after an enqueue are all others.
 *
 * These rules leave two choices for most steps, however many clients there are:
 * - Of the calls that are left, an enqueue and a dequeue complete first. In any correct order, the earlier of their two
 *   pairs can move to the beginning. So the next pair has one of the two.
 * - Of the partners that can come next, the first to complete is the best: an order with another one is still correct
 *   if the two change places. But if the queue has to be empty again later, a dequeue that was invoked earlier can be
 *   better, so that is a choice too.
 * - If the partner is also the first of its value to complete, and the queue can be empty after it, a correct order can
 *   begin with this pair. No other choice is needed.
 */
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls } from './collection-calls.ts';
import { type Done, NONE_DONE, OrderedCalls } from './ordered-calls.ts';
import { SpareCalls, type Spent } from './spare-calls.ts';

export interface Front {
  readonly enqueues: Done;
  readonly dequeues: Done;
  readonly empties: Done;
  /** The calls in the order that need not have taken effect. */
  readonly spent: Spent;
  /**
   * The latest invocation of a dequeue in the order, if an enqueue that is left completed before it: then the queue
   * can't be empty here. Otherwise -1, also if no removal is left that found the queue empty.
   */
  readonly dequeued: number;
}

export class QueueFronts {
  readonly #enqueues: OrderedCalls;
  readonly #dequeues: OrderedCalls;
  readonly #empties: OrderedCalls;
  readonly spares: SpareCalls;

  constructor(calls: CollectionCalls) {
    this.#enqueues = new OrderedCalls(calls.insertions);
    this.#dequeues = new OrderedCalls(calls.removals);
    this.#empties = new OrderedCalls(calls.empties.map((empty) => ({ ...empty, value: 0 })));
    this.spares = new SpareCalls(calls);
  }

  /** The front without any pair. Fronts from before this call can't be used any more. */
  begin(): Front {
    this.spares.unsettleAll();
    return this.#passEmpties({ enqueues: NONE_DONE, dequeues: NONE_DONE, empties: NONE_DONE, spent: [], dequeued: -1 });
  }

  /**
   * The earliest completion of a removal that is left. `NEVER`: the front explains the history, because enqueues need
   * no partner.
   */
  deadline({ dequeues, empties }: Front): number {
    return Math.min(this.#dequeues.deadline(dequeues), this.#empties.deadline(empties));
  }

  next(front: Front): readonly Front[] {
    const found: Front[] = [];
    const before = this.deadline(front);
    const isSettled = this.#removeFirstEnqueue(front, before, found);
    if (!isSettled) this.#explainFirstDequeue(front, before, found);
    return found;
  }

  /** Returns true if no other choice is needed. */
  #removeFirstEnqueue(front: Front, before: number, found: Front[]): boolean {
    const [enqueues, dequeues] = [this.#enqueues, this.#dequeues];
    const enqueue = front.enqueues.first;
    if (enqueue === enqueues.count || (enqueues.invoked[enqueue] as number) >= before) return false;
    const value = enqueues.values[enqueue] as number;
    const done = enqueues.with(front.enqueues, enqueue);
    const firstOfValue = dequeues.firstLeft(front.dequeues, value);
    let earliest = before;
    for (let dequeue = firstOfValue; dequeues.anyInvokedBefore(dequeue, earliest);) {
      const invoked = dequeues.invoked[dequeue] as number;
      if (invoked < earliest) {
        found.push(this.#after(front, done, dequeues.with(front.dequeues, dequeue), front.spent, invoked));
        if (this.#canBeEmptyAfter(front, invoked)) return dequeue === firstOfValue;
        earliest = invoked;
      }
      dequeue = dequeues.leftAfter(front.dequeues, dequeue);
    }
    for (const kind of this.spares.removalsOf(value)) {
      const invoked = this.spares.nextInvoked(front.spent, kind);
      if (invoked >= earliest) continue;
      found.push(this.#after(front, done, front.dequeues, this.spares.with(front.spent, kind), invoked));
      if (this.#canBeEmptyAfter(front, invoked)) break;
      earliest = invoked;
    }
    return false;
  }

  #explainFirstDequeue(front: Front, before: number, found: Front[]): void {
    const [enqueues, dequeues] = [this.#enqueues, this.#dequeues];
    const dequeue = front.dequeues.first;
    const invoked = dequeues.invoked[dequeue] ?? NEVER;
    if (invoked >= before) return;
    const value = dequeues.values[dequeue] as number;
    const done = dequeues.with(front.dequeues, dequeue);
    const until = Math.min(before, enqueues.deadline(front.enqueues));
    const firstOfValue = enqueues.firstLeft(front.enqueues, value);
    for (
      let enqueue = firstOfValue;
      enqueues.anyInvokedBefore(enqueue, until);
      enqueue = enqueues.leftAfter(front.enqueues, enqueue)
    ) {
      if ((enqueues.invoked[enqueue] as number) >= until) continue;
      // That pair is among the choices already.
      if (enqueue === front.enqueues.first) return;
      if (enqueue === firstOfValue && this.#canBeEmptyAfter(front, invoked)) found.length = 0;
      found.push(this.#after(front, enqueues.with(front.enqueues, enqueue), done, front.spent, invoked));
      return;
    }
    const kind = this.spares.insertionOf(value);
    if (this.spares.nextInvoked(front.spent, kind) < until)
      found.push(this.#after(front, front.enqueues, done, this.spares.with(front.spent, kind), invoked));
  }

  #after(front: Front, enqueues: Done, dequeues: Done, spent: Spent, invoked: number): Front {
    const dequeued = Math.max(front.dequeued, invoked);
    const hasEmpties = front.empties.first < this.#empties.count;
    if (hasEmpties && dequeued >= this.#enqueues.deadline(enqueues))
      return { enqueues, dequeues, empties: front.empties, spent, dequeued };
    return this.#passEmpties({ enqueues, dequeues, empties: front.empties, spent, dequeued: -1 });
  }

  /**
   * The queue is empty between two pairs, so a removal that needs this moment can have it. That never makes the rest
   * harder to explain.
   */
  #passEmpties(front: Front): Front {
    const calls = this.#empties;
    const others = Math.min(this.#enqueues.deadline(front.enqueues), this.#dequeues.deadline(front.dequeues));
    let { empties } = front;
    for (let empty = empties.first; calls.anyInvokedBefore(empty, others); empty = calls.leftAfter(empties, empty)) {
      if ((calls.invoked[empty] as number) < others) empties = calls.with(empties, empty);
    }
    return empties === front.empties ? front : { ...front, empties };
  }

  /**
   * Does a dequeue that was invoked at this position leave every choice for the moments at which the queue has to be
   * empty?
   */
  #canBeEmptyAfter({ enqueues, empties }: Front, invoked: number): boolean {
    return empties.first === this.#empties.count || invoked < this.#enqueues.deadline(enqueues);
  }
}
